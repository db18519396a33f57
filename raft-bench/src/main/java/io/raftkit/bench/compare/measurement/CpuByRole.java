package io.raftkit.bench.compare.measurement;

/**
 * Processor time of processes in microseconds. The record's components are fields of {@code results.json}.
 *
 * @param leader includes the load generator if there are no remote clients
 * @param follower the mean of the followers
 * @param clients all remote clients and the load generator
 */
public record CpuByRole(double leader, double follower, double clients) {
    /** The processor time since {@code before}, divided by the number of {@code requests}. */
    public CpuByRole perRequest(CpuByRole before, long requests) {
        return new CpuByRole(
                (leader - before.leader) / requests,
                (follower - before.follower) / requests,
                (clients - before.clients) / requests);
    }
}
