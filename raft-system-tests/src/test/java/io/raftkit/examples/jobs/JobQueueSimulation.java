package io.raftkit.examples.jobs;

import io.raftkit.RaftNode;
import io.raftkit.examples.jobs.Jobs.Command;
import io.raftkit.examples.jobs.Jobs.Expire;
import io.raftkit.examples.jobs.Jobs.Finish;
import io.raftkit.examples.jobs.Jobs.Submit;
import io.raftkit.examples.jobs.Jobs.Take;
import io.raftkit.model.Bytes;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork.Conditions;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Runs the job queue on three hosts in virtual time: under faults, as a quiet group, through a restart of all, and
 * after the restore of an old backup.
 */
public final class JobQueueSimulation implements LongConsumer {
    private static final long MILLI = 1_000_000;
    private static final Conditions HEALTHY = new Conditions(MILLI / 10, MILLI, 0, 0, 0, 1, false);
    private static final Conditions FAULTY = new Conditions(MILLI, 10 * MILLI, 0.02, 0.02, 0.01, 500 * MILLI, false);

    @Override
    public void accept(long seed) {
        Run run = new Run(seed);
        run.workUnderFaults();
        run.waitQuietly();
        run.restartAll();
        run.restoreOldBackup();
    }

    private static final class Run {
        private final VirtualTime time = new VirtualTime();
        private final List<JobHost> hosts = new ArrayList<>();
        private final SplittableRandom random;
        private final SimulatedNetwork network;
        private final JobOracle oracle;
        private int jobs;

        Run(long seed) {
            random = new SplittableRandom(seed);
            network = new SimulatedNetwork(time, random.split(), HEALTHY);
            oracle = new JobOracle(seed);
            List.of("a", "b", "c").forEach(id -> addHost(id).start());
        }

        private JobHost addHost(String id) {
            JobHost host = new JobHost(id, time, network, random.split(), oracle);
            hosts.add(host);
            return host;
        }

        void workUnderFaults() {
            take(1500);
            network.setConditions(FAULTY);
            for (int step = 0; step < 250; step++) {
                if (random.nextInt(12) == 0) {
                    injectFault();
                }
                any(hosts).node().ifPresent(node -> {
                    var _ = propose(node, anyCommand());
                });
                pass(random.nextInt(250));
            }
            network.setConditions(HEALTHY);
            pass(15_000); // all faults end, and requests time out
            settle("after the faults", 5000);
        }

        /** Leaders rarely repeat the command of a timer or send it early, so clients do that too. */
        private Command anyCommand() {
            List<Long> all = oracle.allTickets;
            long recent = any(all.subList(Math.max(0, all.size() - 8), all.size()));
            return switch (random.nextInt(8)) {
                case 0, 1 -> new Submit("job " + jobs++);
                case 2, 3 -> new Finish(recent);
                case 4 -> new Expire(recent);
                default -> new Take(random.nextInt(3000));
            };
        }

        private void injectFault() {
            JobHost host = random.nextBoolean() ? leader().orElse(any(hosts)) : any(hosts);
            long nanos = random.nextLong(4000) * MILLI;
            switch (random.nextInt(4)) {
                case 0 -> {
                    host.crash();
                    time.schedule(nanos, VirtualTime.Owner.SIMULATION, host::start);
                }
                case 1 -> {
                    hosts.forEach(other -> network.cut(other.id, host.id));
                    time.schedule(nanos, VirtualTime.Owner.SIMULATION, network::restoreLinks);
                }
                case 2 -> host.pausedUntil = time.now() + nanos;
                default -> host.skewMillis = random.nextLong(-1000, 1000);
            }
        }

        /** The time of the log may be off by the skew of the clocks, 2 s. */
        void waitQuietly() {
            take(31_000);
            pass(11_000); // the members hash the changed state once, within ten seconds
            await(10_000, "Quiet While Waiting", "the group does not fall quiet", this::isQuiet);
            for (int i = 0; i < 50; i++) {
                pass(100);
                oracle.require(isQuiet(), "Quiet While Waiting", "the group has woken");
            }
            if (random.nextBoolean()) {
                leader().orElseThrow().crash();
            }
            settle("in a quiet group", 18_000);
            hosts.forEach(JobHost::start);
            pass(3000);
        }

        private boolean isQuiet() {
            return hosts.stream()
                    .allMatch(host -> host.node().orElseThrow().gauges().isQuiet());
        }

        void restartAll() {
            take(5000);
            if (random.nextBoolean()) {
                get(leadingNode().snapshot());
            }
            hosts.forEach(JobHost::crash);
            pass(random.nextBoolean() ? random.nextInt(5000) : 5 * 3_600_000);
            hosts.forEach(JobHost::start);
            settle("after a restart of all", 10_000);
        }

        void restoreOldBackup() {
            SnapshotStream backup = get(leadingNode().administration().backup());
            take(100);
            settle("after the backup", 500);
            hosts.forEach(JobHost::crash);
            pass(60_000);
            addHost("d").restore(backup);
            take(100);
            settle("after the restore", 500);
        }

        private void take(int timeoutMillis) {
            get(propose(leadingNode(), new Submit("job " + jobs++)));
            get(propose(leadingNode(), new Take(timeoutMillis)));
            oracle.require(!oracle.open.isEmpty(), "Liveness", "no job was taken");
        }

        private void settle(String when, long millis) {
            await(millis, "Every Timer Fires", when, oracle.open::isEmpty);
            await(10_000, "Every Message Arrives", when, oracle::hasAllMessages);
        }

        private static CompletableFuture<Bytes> propose(RaftNode node, Command command) {
            return node.propose(Jobs.PROTOCOL.commands().encode(command));
        }

        private Optional<JobHost> leader() {
            return hosts.stream()
                    .filter(host ->
                            host.node().filter(node -> node.status().isLeader()).isPresent())
                    .findFirst();
        }

        private RaftNode leadingNode() {
            await(30_000, "Liveness", "no leader", () -> leader().isPresent());
            return leader().flatMap(JobHost::node).orElseThrow();
        }

        private <T> T any(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        private <T> T get(CompletableFuture<T> answer) {
            await(30_000, "Liveness", "no answer", answer::isDone);
            return answer.join();
        }

        private void await(long millis, String property, String finding, BooleanSupplier condition) {
            for (long waited = 0; waited < millis && !condition.getAsBoolean(); waited += 10) {
                pass(10);
            }
            oracle.require(condition.getAsBoolean(), property, finding);
        }

        private void pass(long millis) {
            long end = time.now() + millis * MILLI;
            while (time.next() <= end) {
                time.step();
            }
            time.advanceTo(end);
        }
    }
}
