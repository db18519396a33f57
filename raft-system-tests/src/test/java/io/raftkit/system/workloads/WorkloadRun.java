package io.raftkit.system.workloads;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.system.workloads.Outcome.Call;
import io.raftkit.testkit.simulation.environment.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * A {@link Workload} on a {@link Testbed}. Each load has its own random numbers and begins at a fixed time, so all runs
 * of a workload propose the same commands at the same times, except in closed loops.
 */
final class WorkloadRun {
    /** By then, leaders are elected and sessions are open. */
    private static final long BEGIN_NANOS = SECONDS.toNanos(15);

    private static final long DISTURBANCE_NANOS = BEGIN_NANOS + SECONDS.toNanos(4);
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SESSION_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private static final long RENEWAL_NANOS = LOCK_TIMEOUT.toNanos() / 3;

    /** A machine that returns after an absence must catch up in this time. That counts as a call. */
    private static final long CATCH_UP_NANOS = SECONDS.toNanos(60);

    private static final long LONG_LAG_NANOS = SECONDS.toNanos(10);

    private final Workload workload;
    private final Testbed testbed;

    /** By group and machine. */
    private final List<List<Session>> lockHolders;

    private final Set<Session> lostLocks = new HashSet<>();

    private final List<Call> catchUps = new ArrayList<>();

    /** When the first group's lock holders began to open their sessions, which they renew at fixed intervals. */
    private final long locksOpenedAt;

    /** The light loads, and then the load of the disturbance if there is one. */
    private final List<Source> sources = new ArrayList<>();

    /** The numbers of the calls without an answer. */
    private final NavigableSet<Integer> pending = new TreeSet<>();

    private int proposed;

    /** Starts the cluster, and runs the light load until the disturbance is due. */
    WorkloadRun(Workload workload) {
        this.workload = workload;
        SplittableRandom random = new SplittableRandom(workload.seed());
        testbed = new Testbed(workload.platform(), random.split());
        locksOpenedAt = testbed.now();
        lockHolders = IntStream.range(0, workload.platform().groups())
                .mapToObj(group -> openSessions(group, LOCK_TIMEOUT))
                .toList();
        workload.light().forEach(load -> sources.add(new Source(load, random.split())));
        List<Source> light = List.copyOf(sources);
        if (workload.disturbance() instanceof Disturbance.WithLoad added) {
            sources.add(new Source(added.load(), random.split()));
        }
        if (testbed.now() > BEGIN_NANOS) {
            throw new AssertionError("the cluster has needed " + Duration.ofNanos(testbed.now()) + " to start");
        }
        testbed.runUntil(BEGIN_NANOS);
        testbed.repeat(this::watchLocks);
        light.forEach(source -> source.begin(Long.MAX_VALUE));
        testbed.runUntil(DISTURBANCE_NANOS);
    }

    private List<Session> openSessions(int group, Duration timeout) {
        List<CompletableFuture<Session>> sessions = IntStream.range(0, workload.callingMachines())
                .mapToObj(machine -> Session.open(testbed.replica(group, machine), timeout))
                .toList();
        testbed.await("a session is not opened", () -> sessions.stream().allMatch(CompletableFuture::isDone));
        return sessions.stream().map(CompletableFuture::join).toList();
    }

    private void watchLocks() {
        lockHolders.stream()
                .flatMap(List::stream)
                .filter(holder -> holder.remaining().isZero())
                .forEach(lostLocks::add);
    }

    /** Begins the disturbance, and runs until its cause has ended. */
    void disturb() {
        Disturbance disturbance = workload.disturbance();
        if (disturbance instanceof Disturbance.Burst burst) {
            long aligned = locksOpenedAt - MILLISECONDS.toNanos(burst.leadMillis());
            testbed.runUntil(now() + Math.floorMod(aligned - now(), RENEWAL_NANOS));
        }
        long end = now() + MILLISECONDS.toNanos(disturbance.millis());
        Source added = sources.get(sources.size() - 1);
        if (disturbance instanceof Disturbance.Absence) {
            added.begin(Long.MAX_VALUE);
            testbed.disturb(disturbance);
            testbed.runUntil(end);
            boolean isInTime = testbed.catchesUpBy(end + CATCH_UP_NANOS);
            catchUps.add(new Call(end, now() - end, isInTime ? null : "not caught up in time"));
            added.endNanos = now();
        } else if (disturbance instanceof Disturbance.WithLoad) {
            added.begin(end);
            testbed.runUntil(end);
        } else {
            testbed.disturb(disturbance);
            testbed.runUntil(end);
        }
    }

    /**
     * Runs until the backlog has drained: first the calls of the disturbance, then their entries, which may outlast a
     * timeout, and then the calls that have queued behind them.
     */
    void drain() {
        awaitAnswers();
        long took = Long.MAX_VALUE;
        long before;
        do { // entries arrive during a long catch-up, and leave a shorter one
            long begun = now();
            testbed.awaitEndOfLag();
            before = took;
            took = now() - begun;
        } while (took > LONG_LAG_NANOS && took < before);
        awaitAnswers();
    }

    private void awaitAnswers() {
        int next = proposed;
        testbed.await("a call gets no answer", () -> pending.headSet(next).isEmpty());
    }

    long now() {
        return testbed.now();
    }

    /** Ends the light load at this time, and waits for the answers. A call that gets none counts as failed. */
    Outcome finishAt(long nanos) {
        testbed.runUntil(nanos);
        sources.forEach(source -> source.endNanos = nanos);
        var _ = testbed.runUntil(pending::isEmpty);
        Map<String, Outcome.Calls> loads = new LinkedHashMap<>();
        sources.forEach(source -> loads.put(source.load.toString(), new Outcome.Calls(List.copyOf(source.calls))));
        if (!catchUps.isEmpty()) {
            loads.put("the catch-up of the absent machine", new Outcome.Calls(List.copyOf(catchUps)));
        }
        return new Outcome(loads, lostLocks.size());
    }

    /** The callers of one load. */
    private final class Source {
        private final Load load;
        private final SplittableRandom random;
        private final Bytes command;
        private final List<Call> calls = new ArrayList<>();

        /** By machine; empty for plain commands. */
        private final List<Session> sessions;

        private long endNanos;

        Source(Load load, SplittableRandom random) {
            this.load = load;
            this.random = random;
            command = Bytes.wrap(new byte[load.bytes()]);
            sessions = switch (load.caller()) {
                case PLAIN -> List.of();
                case SESSION, SESSION_WITH_DEADLINE -> openSessions(load.group(), SESSION_TIMEOUT);
                case LOCK_HOLDER -> lockHolders.get(load.group());
            };
        }

        void begin(long end) {
            endNanos = end;
            if (load.rhythm() instanceof Load.Poisson poisson) {
                proposeAtRandomTimes(SECONDS.toNanos(1) / poisson.perSecond());
            } else if (load.rhythm() instanceof Load.Batches batches) {
                proposeBatches(batches);
            } else if (load.rhythm() instanceof Load.ClosedLoop loop) {
                IntStream.range(0, loop.callers()).forEach(caller -> proposeInLoop(nextPosition()));
            }
        }

        private void proposeAtRandomTimes(long meanNanos) {
            var _ = propose(nextPosition());
            continueAfter(Draw.exponential(random, meanNanos), () -> proposeAtRandomTimes(meanNanos));
        }

        private void proposeBatches(Load.Batches batches) {
            for (int i = 0; i < batches.commands(); i++) {
                var _ = propose(nextPosition());
            }
            continueAfter(MILLISECONDS.toNanos(batches.everyMillis()), () -> proposeBatches(batches));
        }

        private void proposeInLoop(int position) {
            var _ = propose(position)
                    .thenAccept(call -> continueAfter(
                            call.failure() == null ? 0 : MILLISECONDS.toNanos(100), () -> proposeInLoop(position)));
        }

        private void continueAfter(long nanos, Runnable next) {
            testbed.after(nanos, () -> {
                if (now() < endNanos) {
                    next.run();
                }
            });
        }

        /** The machine of a caller, counted from that of the leader. */
        private int nextPosition() {
            return switch (load.place()) {
                case LEADER -> 0;
                case FOLLOWER -> 1;
                case EVERYWHERE -> random.nextInt(workload.callingMachines());
            };
        }

        private CompletableFuture<Call> propose(int position) {
            int number = proposed++;
            int index = calls.size();
            long begun = now();
            pending.add(number);
            calls.add(new Call(begun, 0, "no answer"));
            int machine = (testbed.leader(load.group()) + position) % workload.callingMachines();
            return proposeAt(machine).handle((result, failure) -> {
                Call call = new Call(begun, now() - begun, failure == null ? null : describe(failure));
                calls.set(index, call);
                pending.remove(number);
                return call;
            });
        }

        private CompletableFuture<Bytes> proposeAt(int machine) {
            return switch (load.caller()) {
                case PLAIN -> testbed.replica(load.group(), machine).propose(command);
                case SESSION, LOCK_HOLDER -> sessions.get(machine).propose(command);
                case SESSION_WITH_DEADLINE -> sessions.get(machine).propose(command, DEADLINE);
            };
        }
    }

    /** Leaves out numbers, so that failures of one kind are equal. */
    private static String describe(Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return describe(failure.getCause());
        }
        return failure.getClass().getSimpleName() + ": "
                + String.valueOf(failure.getMessage()).replaceAll("\\d+", "#");
    }
}
