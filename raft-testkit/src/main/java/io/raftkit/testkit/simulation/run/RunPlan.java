package io.raftkit.testkit.simulation.run;

import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.environment.DiskConditions;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.fault.GreyFailures;
import io.raftkit.testkit.simulation.fault.HardwareFaults;
import io.raftkit.testkit.simulation.fault.MembershipChurn;
import io.raftkit.testkit.simulation.fault.Nemesis;
import io.raftkit.testkit.simulation.fault.StateTriggeredFaults;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Everything that a seed decides about a run. By swarm testing, each kind of fault is disabled, rare or frequent, so
 * that many runs have few kinds of faults, and some have many of one kind.
 *
 * @param settings the cluster, its network and disks
 * @param faults crashes, partitions and pauses
 * @param grey partial partitions and hanging disks
 * @param churn membership changes
 * @param leaseReads share of reads with lease consistency, if the cluster has a lease
 * @param clients number of clients, each with one request at a time
 * @param thinkNanos mean time between an answer and the next request of a client
 * @param durationNanos duration of the fault phase, without the {@code extraNanos()} of {@code stateTriggered}
 * @param stateTriggered faults that are triggered by events in the cluster, not by time
 * @param hardware faults of disks, clocks and links
 * @param sessions the clients that have sessions
 * @param pace periods without faults, and bursts of commands
 */
public record RunPlan(
        ClusterSettings settings,
        Nemesis.Rates faults,
        GreyFailures.Rates grey,
        MembershipChurn.Plan churn,
        double leaseReads,
        int clients,
        long thinkNanos,
        long durationNanos,
        StateTriggeredFaults.Plan stateTriggered,
        HardwareFaults.Rates hardware,
        SessionPlan sessions,
        Pace pace) {
    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;

    /** Draws a plan. */
    public static RunPlan draw(SplittableRandom random) {
        RaftConfig.Builder config = RaftConfig.builder();
        long timeout = draw(config, random).toNanos();
        int members = Draw.one(random, 1, 2, 3, 3, 3, 3, 4, 5, 5, 5);
        SimulatedNetwork.Conditions network = network(random, timeout);
        DiskConditions disk = disk(random, timeout);
        long jitter = Draw.one(random, 0L, 5 * MICRO, MILLI);
        double drift = Draw.one(random, 0.0, 1e-5, 1e-3, 0.05, 0.2);
        config.maxClockDrift(Math.max(drift, 0.001));
        RunPlan plain = new RunPlan(
                new ClusterSettings(members, 0, config.build(), network, disk, jitter, drift),
                Nemesis.Rates.draw(random, timeout, members),
                GreyFailures.Rates.NONE,
                MembershipChurn.Plan.NONE,
                0,
                random.nextInt(1, 7),
                Draw.one(random, 5 * MILLI, 20 * MILLI, 100 * MILLI),
                5 * SECOND + random.nextLong(15 * timeout, 40 * timeout),
                StateTriggeredFaults.Plan.NONE,
                HardwareFaults.Rates.NONE,
                SessionPlan.NONE,
                Pace.NONE);
        RunPlan whole = plain.with(random.split());
        RaftConfig last = transfers(config, whole.settings.config().snapshotChunkBytes(), random.split());
        return whole.with(whole.settings.with(last), whole.clients, whole.durationNanos);
    }

    /** Draws the schedule of snapshots, the limits of their transfers, and how much log a leader keeps meanwhile. */
    private static RaftConfig transfers(RaftConfig.Builder config, int chunk, RandomGenerator random) {
        return config.snapshotWindowBytes(Draw.one(random, 1, 4, 64) * (long) chunk)
                .snapshotSendBytesPerSecond(Draw.one(random, 20_000L, 200_000L, Long.MAX_VALUE, Long.MAX_VALUE))
                .trailingBytes(Draw.one(random, 300L, 3000L, Long.MAX_VALUE))
                .transferLogBytes(Draw.one(random, 0L, 2000L, 20_000L, 1L << 30))
                .snapshotGrowth(Draw.zeroOrOneOf(random, 1.0, 4.0))
                .build();
    }

    /**
     * Returns a copy with drawn values for the remaining parameters, such as membership changes and sessions. They come
     * from a separate random stream, so that they do not change the parameters drawn before.
     */
    private RunPlan with(SplittableRandom random) {
        long timeout = settings.electionTimeout();
        MembershipChurn.Plan plan = MembershipChurn.Plan.draw(random, timeout);
        int spares = plan.kinds().isEmpty() ? 0 : random.nextInt(4);
        GreyFailures.Rates greyRates = GreyFailures.Rates.draw(random, timeout);
        double leaseShare = Draw.zeroOrOneOf(random, 0.2, 0.5, 1.0);
        StateTriggeredFaults.Plan triggered = StateTriggeredFaults.Plan.draw(random.split(), timeout);
        return new RunPlan(
                settings.with(spares, settings.drift()),
                faults,
                greyRates,
                plan,
                leaseShare,
                clients,
                thinkNanos,
                durationNanos,
                triggered,
                HardwareFaults.Rates.draw(random.split(), timeout),
                SessionPlan.draw(random.split(), timeout),
                Pace.draw(random, timeout, durationNanos + triggered.extraNanos()));
    }

    /** Replaces the share of clients that have a session. */
    public RunPlan withSessions(double share) {
        return with(settings, clients, durationNanos, share == 0 ? SessionPlan.NONE : sessions.of(share));
    }

    /** Replaces the number of initial members. */
    public RunPlan ofMembers(int members) {
        return with(settings.ofMembers(members), clients, durationNanos);
    }

    /** Replaces the settings of the cluster. */
    public RunPlan with(ClusterSettings other) {
        return with(other, clients, durationNanos);
    }

    /** Replaces the number of clients. */
    public RunPlan withClients(int number) {
        return with(settings, number, durationNanos);
    }

    /** See {@link ClusterSettings#withLargeSnapshots}. */
    public RunPlan withLargeSnapshots() {
        return with(settings.withLargeSnapshots(), clients, durationNanos);
    }

    /** Leaves out the {@link BurstClient}. */
    public RunPlan withoutBursts() {
        Pace calmOnly = new Pace(pace.faultNanos(), pace.calmNanos(), 0);
        return new RunPlan(
                settings,
                faults,
                grey,
                churn,
                leaseReads,
                clients,
                thinkNanos,
                durationNanos,
                stateTriggered,
                hardware,
                sessions,
                calmOnly);
    }

    /** Allows commands of this length. */
    public RunPlan withCommandsOf(int bytes) {
        return with(settings.withCommandsOf(bytes), clients, durationNanos);
    }

    /** Ends the fault phase at this virtual time. */
    public RunPlan until(long nanos) {
        return with(settings, clients, nanos - stateTriggered.extraNanos());
    }

    private RunPlan with(ClusterSettings otherSettings, int otherClients, long otherNanos) {
        return with(otherSettings, otherClients, otherNanos, sessions);
    }

    private RunPlan with(ClusterSettings otherSettings, int otherClients, long otherNanos, SessionPlan otherSessions) {
        return new RunPlan(
                otherSettings,
                faults,
                grey,
                churn,
                leaseReads,
                otherClients,
                thinkNanos,
                otherNanos,
                stateTriggered,
                hardware,
                otherSessions,
                pace);
    }

    /** Whether clients also read from nodes that may be outdated leaders. */
    boolean readsAtStaleLeaders() {
        return !stateTriggered.equals(StateTriggeredFaults.Plan.NONE) || !hardware.equals(HardwareFaults.Rates.NONE);
    }

    /** The longest remaining delay of messages that are in flight at the end of the fault phase. */
    long latestNanos() {
        return settings.network().tail() == 0 && stateTriggered.equals(StateTriggeredFaults.Plan.NONE)
                ? 0
                : settings.network().tailNanos();
    }

    private static Duration draw(RaftConfig.Builder config, RandomGenerator random) {
        Duration timeout = Duration.ofMillis(Draw.one(random, 100, 200, 400));
        int batch = Draw.one(random, 64, 150, 600, 600, 1 << 20, 1 << 20);
        config.electionTimeout(timeout)
                .heartbeatInterval(timeout.dividedBy(Draw.one(random, 3, 5, 10)))
                .requestTimeout(timeout.multipliedBy(Draw.one(random, 3, 10)))
                .maxCommandBytes(256)
                .maxBatchBytes(batch)
                .maxInFlightMessages(Draw.one(random, 1, 2, 8, 256))
                .maxInFlightBytes(Draw.one(random, 1, 16, 256) * (long) batch)
                .maxUncommittedBytes(Draw.one(random, 300L, 3000L, 3000L, 1L << 26, 1L << 26, 1L << 26))
                .maxPendingBytes(Draw.one(random, 300L, 3000L, 3000L, 1L << 26, 1L << 26, 1L << 26))
                .logTailBytes(Draw.one(random, 0L, 1500L, 1L << 26))
                .snapshotEntries(Draw.one(random, 5L, 10L, 30L, 100L, Long.MAX_VALUE))
                .snapshotLogBytes(Long.MAX_VALUE)
                .trailingEntries(Draw.one(random, 0L, 5L, 20L))
                .snapshotChunkBytes(Draw.one(random, 64, 200, 1 << 19))
                .forwardProposals(random.nextInt(4) > 0);
        return timeout;
    }

    private static SimulatedNetwork.Conditions network(RandomGenerator random, long timeout) {
        return new SimulatedNetwork.Conditions(
                Draw.one(random, 10 * MICRO, 500 * MICRO),
                Draw.one(random, MILLI, timeout / 50, timeout / 10),
                Draw.zeroOrOneOf(random, 0.02, 0.1, 0.3),
                Draw.zeroOrOneOf(random, 0.02, 0.1, 0.3),
                Draw.zeroOrOneOf(random, 0.01, 0.02, 0.1),
                20 * timeout,
                random.nextInt(4) == 0);
    }

    private static DiskConditions disk(RandomGenerator random, long timeout) {
        return new DiskConditions(
                Draw.one(random, 0L, MILLI / 2, 5 * MILLI, timeout / 10),
                Draw.zeroOrOneOf(random, 0.001, 0.01),
                3 * timeout,
                Draw.zeroOrOneOf(random, 0.5),
                random.nextInt(1, 3));
    }
}
