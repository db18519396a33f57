package io.raftkit.testkit.simulation.fault;

import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.environment.MachineFaults;
import io.raftkit.testkit.simulation.environment.Machines;
import io.raftkit.testkit.simulation.environment.ThrottledLink;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * Injects faults of machines and links: failing, full and corrupt disks, snapshots that cannot be read or written,
 * jumps of the wall clock, pauses between the readings of two clocks, suspended machines, slow links and half-open
 * connections.
 *
 * <p>A node must stop when its disk fails, without sending anything wrong before. It restarts after a while. A corrupt
 * disk is then replaced by an empty one, if the other machines can do without its data.
 */
public final class HardwareFaults implements Observer {
    /**
     * Mean intervals in nanoseconds, 0 for never, and probabilities.
     *
     * @param syncFailureNanos between syncs that fail
     * @param fullNanos between disks that become full
     * @param corruptionNanos between corruptions of a log record or snapshot
     * @param clockNanos between jumps of a wall clock, and between pauses while the clocks are read
     * @param slowNanos between links that become slow
     * @param snapshots probability that an attempt to read or write a snapshot fails
     * @param halfOpen probability that a connection to a crashed node stays half-open for a while
     * @param leaseMillis leader lease that is configured soon after the start; 0 for none
     * @param coreOnly whether some nodes stay broken after the fault phase, so that only a {@code LivenessCore} must
     *     make progress
     * @param seed seed of the random numbers of this injector
     * @param suspensionNanos between suspensions of a machine, whose monotonic clock then stands still; only if there
     *     is a lease
     */
    public record Rates(
            long syncFailureNanos,
            long fullNanos,
            long corruptionNanos,
            long clockNanos,
            long slowNanos,
            double snapshots,
            double halfOpen,
            int leaseMillis,
            boolean coreOnly,
            long seed,
            long suspensionNanos) {
        /** No such faults. */
        public static final Rates NONE = new Rates(0, 0, 0, 0, 0, 0, 0, 0, false, 0, 0);

        /**
         * Draws random rates, or {@link #NONE} in a quarter of all cases. Intervals are multiples of the election
         * timeout {@code timeout}.
         */
        public static Rates draw(SplittableRandom random, long timeout) {
            if (random.nextInt(4) == 0) {
                return NONE;
            }
            int millis = Math.toIntExact(timeout / MILLI);
            return new Rates(
                    Draw.zeroOrOneOf(random, 10 * timeout, 50 * timeout),
                    Draw.zeroOrOneOf(random, 20 * timeout, 50 * timeout),
                    Draw.zeroOrOneOf(random, 20 * timeout, 100 * timeout),
                    Draw.zeroOrOneOf(random, 5 * timeout, 20 * timeout),
                    Draw.zeroOrOneOf(random, 5 * timeout, 20 * timeout),
                    Draw.zeroOrOneOf(random, 0.02, 0.2),
                    Draw.zeroOrOneOf(random, 0.3, 1.0),
                    Draw.one(random, 0, 0, 0, millis / 2, millis),
                    random.nextInt(3) == 0,
                    random.nextLong(),
                    Draw.zeroOrOneOf(random, 5 * timeout, 20 * timeout));
        }
    }

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;
    private static final long HOUR_MILLIS = 3_600_000;

    private final Machines machines;
    private final Rates rates;
    private final long downNanos;
    private final SplittableRandom random;

    /** A separate random stream for the queue limits of slow links, so that they do not change the other draws. */
    private final SplittableRandom queues;

    /** A separate random stream for deciding when and for how long machines are suspended. */
    private final SplittableRandom suspensions;

    /** A separate random stream for pauses between a reading of the monotonic clock and one of the wall clock. */
    private final SplittableRandom readings;

    private boolean stopped;

    /**
     * Schedules the first faults.
     *
     * @param downNanos mean time that a node with a failed disk stays down
     */
    public HardwareFaults(Machines machines, Rates rates, long downNanos) {
        this.machines = machines;
        this.rates = rates;
        this.downNanos = downNanos;
        this.random = new SplittableRandom(rates.seed());
        SplittableRandom streams = new SplittableRandom(rates.seed());
        this.queues = streams.split();
        this.suspensions = streams.split();
        this.readings = streams.split();
        repeat(rates.syncFailureNanos(), this::failSync);
        repeat(rates.fullNanos(), this::fill);
        repeat(rates.corruptionNanos(), this::corrupt);
        repeat(rates.clockNanos(), this::stepClock);
        repeat(rates.slowNanos(), this::slowDown);
        if (rates.clockNanos() > 0) {
            pauseRepeatedly();
        }
        for (Machine machine : machines.all()) {
            machine.faults().onBreakdown(() -> repairAndRestart(machine));
            if (rates.snapshots() > 0) {
                machine.faults().failSnapshots(rates.snapshots(), random.split());
            }
        }
        if (rates.leaseMillis() > 0) {

            suspendRepeatedly();
        }
    }

    /** Stops injecting faults. */
    public void stop() {
        stopped = true;
    }

    private void later(long delayNanos, Runnable task) {
        machines.time().schedule(delayNanos, VirtualTime.Owner.SIMULATION, () -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    private void repeat(long meanNanos, Runnable fault) {
        if (meanNanos > 0) {
            later(Draw.exponential(random, meanNanos), () -> {
                fault.run();
                repeat(meanNanos, fault);
            });
        }
    }

    private void suspendRepeatedly() {
        if (rates.suspensionNanos() > 0) {
            later(Draw.exponential(suspensions, rates.suspensionNanos()), () -> {
                Machine machine = anyMachine(suspensions);
                long nanos = Draw.exponential(suspensions, 3 * timeout());
                machines.inject(
                        FaultKind.PAUSE,
                        () -> String.format(Locale.ROOT, "%s is suspended for %.3f s", machine.id(), nanos / 1e9),
                        () -> machine.suspend(machines.time().now() + nanos));
                suspendRepeatedly();
            });
        }
    }

    private long timeout() {
        return machines.timeout();
    }

    private Machine anyMachine() {
        return anyMachine(random);
    }

    /** Draws a machine: in half of all cases one that runs a leader, if there is one; otherwise any. */
    private Machine anyMachine(SplittableRandom source) {
        List<Machine> all = machines.all();
        Machine any = all.get(source.nextInt(all.size()));
        List<Machine> leading = all.stream().filter(Machine::isLeading).toList();
        return leading.isEmpty() || source.nextBoolean() ? any : leading.get(source.nextInt(leading.size()));
    }

    private void failSync() {
        Machine machine = anyMachine();
        machines.inject(
                FaultKind.DISK,
                () -> "the next sync of " + machine.id() + " fails",
                () -> machine.faults().failNextSync());
    }

    private void fill() {
        Machine machine = anyMachine();
        long until = machines.time().now() + Draw.exponential(random, 3 * timeout());
        machines.inject(
                FaultKind.DISK,
                () -> "the disk of " + machine.id() + " is full",
                () -> machine.faults().fill(until));
    }

    /**
     * Corrupts a log record or a snapshot. A log store notices a corrupt record only when it opens, so the node
     * restarts; a corrupt snapshot is noticed when it is read.
     */
    private void corrupt() {
        Machine machine = anyMachine();
        MachineFaults.Corruption corruption = Draw.one(
                random,
                MachineFaults.Corruption.LOG,
                MachineFaults.Corruption.SNAPSHOT,
                MachineFaults.Corruption.SNAPSHOT_UNREADABLE);
        boolean restarts = corruption == MachineFaults.Corruption.LOG || random.nextBoolean();
        boolean isSupported = corruption != MachineFaults.Corruption.LOG || machines.hasSimulatedLogs();
        if (isSupported && machine.hasEverStarted() && machine.faults().corruption() == MachineFaults.Corruption.NONE) {
            machines.inject(
                    FaultKind.DISK,
                    () -> "data on the disk of " + machine.id() + " is corrupted: " + corruption,
                    () -> {
                        machine.faults().corrupt(corruption);
                        if (restarts) {
                            machines.crash(machine.id());
                            machine.start();
                        }
                    });
        }
    }

    private void stepClock() {
        Machine machine = anyMachine();
        long millis = random.nextLong(-HOUR_MILLIS, HOUR_MILLIS);
        machines.inject(
                FaultKind.CLOCK,
                () -> "the wall clock of " + machine.id() + " jumps by " + millis + " ms",
                () -> machine.faults().stepClock(millis));
    }

    /**
     * At random intervals, pauses a thread between its readings of the monotonic clock and the wall clock, for up to a
     * tenth of an election timeout.
     */
    private void pauseRepeatedly() {
        later(Draw.exponential(readings, rates.clockNanos()), () -> {
            Machine machine = anyMachine(readings);
            long nanos = readings.nextLong(timeout() / 10);
            machines.inject(
                    FaultKind.CLOCK,
                    () -> machine.id() + " will pause for " + nanos / MILLI
                            + " ms between its readings of the two clocks",
                    () -> machine.pauseBetweenClocks(nanos));
            pauseRepeatedly();
        });
    }

    /** Limits the bandwidth from one node to one peer or to all peers. */
    private void slowDown() {
        NodeId from = anyMachine().id();
        long rate = Draw.one(random, 5_000L, 50_000L, 500_000L);
        long until = machines.time().now() + Draw.exponential(random, 10 * timeout());
        long queue = Draw.one(queues, 2 * SECOND, timeout(), timeout() / 5);
        List<NodeId> slow = new ArrayList<>();
        machines.all().stream().map(Machine::id).filter(to -> !to.equals(from)).forEach(slow::add);
        List<NodeId> to = slow.size() > 1 && random.nextBoolean() ? slow : slow.subList(0, Math.min(1, slow.size()));
        machines.inject(
                FaultKind.LINE,
                () -> "the link from " + from + " to " + to + " is limited to " + rate + " bytes/s",
                () -> to.forEach(
                        each -> machines.network().slowDown(from, each, new ThrottledLink(rate, queue, until))));
    }

    @Override
    public void ended(NodeView view) {
        ended(view.id());
    }

    /** Connections of peers to a process that ended may stay half-open: messages on them are lost. */
    public void ended(NodeId id) {
        for (Machine peer : machines.all()) {
            if (!stopped && peer.isUp() && Draw.chance(random, rates.halfOpen())) {
                long until = machines.time().now() + Draw.exponential(random, timeout());
                machines.inject(
                        FaultKind.LINE,
                        () -> "the connection from " + peer.id() + " to " + id
                                + " is half-open: messages on it are lost",
                        () -> machines.network().halfOpen(peer.id(), id, until));
            }
        }
    }

    /**
     * Repairs and restarts a node whose disk failed. A corrupt disk is replaced by an empty one, unless the other
     * machines cannot do without its data; then the simulation repairs the data, like an operator with a backup.
     */
    private void repairAndRestart(Machine machine) {
        if (stopped) {
            machine.faults().heal();
            machines.time().schedule(0, VirtualTime.Owner.SIMULATION, machine::start);
            return;
        }
        if (machine.faults().corruption() != MachineFaults.Corruption.NONE) {
            machine.faults().corrupt(MachineFaults.Corruption.NONE);
            machines.wipeIfTolerable(machine.id());
        }
        machines.time().schedule(Draw.exponential(random, downNanos), VirtualTime.Owner.SIMULATION, () -> {
            if (!stopped) {
                machine.start();
            }
        });
    }
}
