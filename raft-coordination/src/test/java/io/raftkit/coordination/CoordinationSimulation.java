package io.raftkit.coordination;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applications on three machines that fail in every way use a leadership, a semaphore, a counter, and maps with {@link
 * SimulatedListeners listeners}. With an odd seed, a read-write lock takes the place of the semaphore, and the
 * applications revoke each other's locks. In the end, the cluster is recovered from a machine that does not know the
 * last holders.
 */
@SuppressWarnings("deprecation") // only a machine that leads hands over
public final class CoordinationSimulation implements LongConsumer {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int PERMITS = 2;
    private static final int FAULTS = 40;

    /** Longer than the wall clocks differ. */
    private static final Duration OUTAGE = Duration.ofMinutes(40);

    /** Runs a seed. Throws an {@link AssertionError} that names the violated property. */
    @Override
    public void accept(long seed) {
        new Run(seed).run();
    }

    /** A permit that an application has got, and what it knows of it. */
    private record Use(Machines.Machine machine, Held held, int permits) {}

    private static final class Run {
        private final long seed;
        private final Machines machines;
        private final Set<Long> tokens = new HashSet<>();
        private final Map<String, List<Use>> uses = new HashMap<>();
        private final Set<Held> lost = new HashSet<>();
        private final Map<String, Long> frozenUntil = new HashMap<>();
        private final Map<String, Integer> turns = new HashMap<>();
        private SimulatedListeners listeners;
        private String violation = "";
        private long highestToken;
        private long highestTableToken;
        private long highestTableWrite;
        private long added;
        private long proposed;
        private boolean isOver;

        Run(long seed) {
            this.seed = seed;
            this.machines = new Machines(seed);
            this.listeners = new SimulatedListeners(machines, this::violated);
        }

        void run() {
            machines.start(this::runApplication);
            disturbTheClocks();
            workOffABacklog();
            for (int i = 0; i < FAULTS; i++) {
                machines.pass(machines.upTo(6_000)); // often, a session expires before the next fault
                injectFault();
                check();
            }
            machines.all.stream().filter(machine -> !machine.isUp()).forEach(Machines.Machine::start);
            awaitTurns(machines.all);
            passOverAFullDisk();
            endApplications(machines.all.get(0));

            isOver = false;
            listeners = new SimulatedListeners(machines, this::violated);
            machines.all.forEach(this::runApplication);
            Machines.Machine survivor = machines.any();
            recoverFromALogThatLagged(survivor);
            endApplications(survivor);
        }

        /** Pauses and steps that are well below the timeout cost no lock. */
        private void disturbTheClocks() {
            Machines.Machine machine = machines.any();
            Coordination coordination = Coordination.on(machine.node(), TIMEOUT);
            Held held = machines.get(coordination.lock("kept").acquireAsync());
            for (int i = 0; i < 3; i++) {
                machine.pauseBetweenClocks(machines.upTo(300));
                var _ = coordination.counter("kept").incrementAndGetAsync(); // reads the clocks
                machine.stepWallClock(machines.random.nextInt(-500, 500));
                machines.pass(machines.upTo(500).plusMillis(1_500));
            }
            if (!held.isSurelyMine()) {
                violated("Short Pauses Cost No Lock", "a lock was lost in a healthy cluster");
            }
            var _ = coordination.closeAsync();
        }

        /** A backlog of more than two session timeouts costs no lock. */
        private void workOffABacklog() {
            Coordination coordination = Coordination.on(machines.any().node(), TIMEOUT);
            Held held = machines.get(coordination.lock("kept").acquireAsync());
            machines.any().proposeWork(TIMEOUT.multipliedBy(2).plus(machines.upTo(1_000)), machines.all);
            machines.pass(TIMEOUT.multipliedBy(3));
            if (!held.isSurelyMine()) {
                violated("A Backlog Costs No Lock", "a lock was lost behind a slow state machine");
            }
            var _ = coordination.closeAsync();
        }

        /**
         * A follower renews its sessions but applies nothing. One with a short timeout gives up the lock that it is
         * granted meanwhile. One with a long timeout gets its lock afterwards, although a snapshot replaces the event.
         */
        private void passOverAFullDisk() {
            Machines.Machine sick = machines.follower();
            RaftNode node =
                    machines.all.get(sick == machines.all.get(0) ? 1 : 0).node();
            Coordination healthy = Coordination.on(node, OUTAGE);
            Coordination hasty = Coordination.on(sick.node(), TIMEOUT);
            Coordination patient = Coordination.on(sick.node(), OUTAGE);
            List<Held> held = List.of(
                    machines.get(healthy.lock("a/kept").acquireAsync()),
                    machines.get(healthy.lock("b/kept").acquireAsync()));
            List<Acquisition> waiting = List.of(
                    hasty.lock("a/kept").request(true), patient.lock("b/kept").request(true));
            await("the queues", () -> waiting.stream().allMatch(Acquisition::wasQueued));

            sick.fillDisk(OUTAGE);
            await(
                    "the lag",
                    () -> node.status().lastApplied() > sick.node().status().lastApplied() + 30);
            held.forEach(Held::close);
            await(
                    "the lock of a process with a full disk",
                    healthy.lock("a/kept").acquireAsync().thenAccept(Held::close)::isDone);
            sick.makeRoom();
            await("its locks after the disk has room", () -> waiting.stream().allMatch(Acquisition::isDone));
            List.of(healthy, hasty, patient).forEach(each -> machines.get(each.closeAsync()));
        }

        private void check() {
            if (!violation.isEmpty()) {
                throw new AssertionError(violation + "\n  seed " + seed);
            }
        }

        private void violated(String property, String how) {
            if (violation.isEmpty()) {
                violation = how + "\n  property: " + property;
            }
        }

        private void awaitTurns(List<Machines.Machine> of) {
            Map<String, Integer> before = Map.copyOf(turns);
            await(
                    "turns of every application",
                    () -> of.stream()
                            .allMatch(each -> turns.getOrDefault(each.id, 0) > before.getOrDefault(each.id, 0) + 2));
        }

        private void await(String what, BooleanSupplier condition) {
            try {
                machines.await(what, () -> {
                    check();
                    return condition.getAsBoolean();
                });
            } catch (AssertionError e) {
                violated("Liveness", String.valueOf(e.getMessage()));
                check();
            }
        }

        /** Nothing of what the applications have used is left in the state of a machine. */
        private void endApplications(Machines.Machine machine) {
            isOver = true;
            listeners.stopWriting();
            machines.pass(TIMEOUT.multipliedBy(4));
            listeners.end(Coordination.on(machine.node()), this::await);
            long counted =
                    machines.get(Coordination.on(machine.node()).counter("n").getAsync());
            if (counted < added || counted > proposed) {
                violated("Counted Once", counted + " instead of " + added + " to " + proposed);
            }
            if (added == 0) {
                violated("Liveness", "none of " + proposed + " additions to the counter succeeded");
            }
            int left = claims(machine);
            if (left > 0) {
                violated("Nothing Left", left + " claims are left");
            }
            check();
        }

        /** The old cluster goes on without the survivor for a while, and then fails for good. */
        private void recoverFromALogThatLagged(Machines.Machine survivor) {
            awaitTurns(machines.all);
            survivor.crash();
            awaitTurns(machines.all.stream().filter(Machines.Machine::isUp).toList());
            machines.all.forEach(Machines.Machine::crash);
            machines.pass(OUTAGE);
            added = 0; // the survivor does not know all
            listeners = new SimulatedListeners(machines, this::violated);
            survivor.recover();
            survivor.start();
            awaitTurns(List.of(survivor));
        }

        private void injectFault() {
            Machines.Machine machine = machines.any();
            if (!machine.isUp()) {
                machine.start();
                return;
            }
            machine.pauseBetweenClocks(machines.upTo(100));
            switch (machines.random.nextInt(11)) {
                case 0 -> machine.crash();
                case 1 -> machine.pause(machines.upTo(9_000));
                case 2 -> machine.suspend(machines.upTo(9_000));
                case 3 -> {
                    Duration time = machines.upTo(9_000);
                    machine.freeze(time);
                    frozenUntil.put(machine.id, machines.time.now() + time.toNanos());
                }
                case 4 -> machine.cut(machines.upTo(9_000));
                case 5 -> {
                    var _ = machine.node().snapshot();
                }
                case 6 ->
                    machines.all.stream()
                            .filter(Machines.Machine::isRunning)
                            .filter(each -> each.node().status().isLeader())
                            .forEach(leader -> leader.pause(machines.upTo(9_000)));
                case 7 -> machine.fillDisk(machines.upTo(9_000));
                case 8 -> {
                    machine.proposeWork(
                            machines.upTo(8_000),
                            machines.random.nextBoolean() ? machines.all : List.of(machines.any()));
                    if (machines.random.nextBoolean()) { // the end of its sessions may wait behind the backlog
                        machines.any().cut(TIMEOUT.plus(machines.upTo(2_000)));
                    }
                }
                default -> {
                    var _ = machine.node().administration().transferLeadership();
                }
            }
        }

        private void runApplication(Machines.Machine machine) {
            Tap tap = listeners.tap(machine);
            Coordination coordination = Coordination.on(tap, TIMEOUT);
            listeners.run(machine, coordination, tap);
            if (seed % 4 < 2) {
                var _ = coordination.leases(); // one more subscription
            }
            for (int i = 0; i < PERMITS; i++) {
                useForever(machine, "file", coordination.leadership("file").lock(), 1);
                if (seed % 2 == 0) {
                    useForever(machine, "pool", coordination.semaphore("pool", PERMITS), PERMITS);
                }
            }
            if (seed % 2 != 0) {
                useForever(machine, "table", coordination.readWriteLock("table").readLock(), Integer.MAX_VALUE);
                useForever(machine, "table", coordination.readWriteLock("table").writeLock(), 1);
                revokeForever(machine, coordination.locks());
            }
            count(machine, coordination.counter("n"));
            keepASession(machine);
        }

        /** The holder of a lock stops at its first doubt, and so would miss a renewal that is wrongly confirmed. */
        private void keepASession(Machines.Machine machine) {
            whenDone(Session.open(machine.node(), TIMEOUT), (session, failure) -> {
                if (failure == null) {
                    watch(machine, session);
                } else if (!isOver) {
                    machine.later(machines.upTo(1_000), () -> keepASession(machine));
                }
            });
        }

        private void watch(Machines.Machine machine, Session session) {
            if (machines.endedSessions.contains(session.id())
                    && !session.remaining().isZero()
                    && !wasFrozen(machine)) {
                violated("Sure Means Open", machine.id + " counts on session " + session.id() + ", which has ended");
            }
            if (isOver) {
                session.close();
            } else if (session.hasEnded()) {
                keepASession(machine);
            } else {
                machine.later(Duration.ofMillis(100), () -> watch(machine, session));
            }
        }

        /** Lists the locks, and revokes one from a holder. */
        private void revokeForever(Machines.Machine machine, Locks locks) {
            if (isOver) {
                return;
            }
            whenDone(locks.listAsync(""), (all, failure) -> {
                List<LockUse> holders = failure != null
                        ? List.of()
                        : all.stream()
                                .filter(use -> use.token() != 0 && !use.lock().endsWith("/kept"))
                                .toList();
                if (!holders.isEmpty()) {
                    LockUse holder = holders.get(machines.random.nextInt(holders.size()));
                    whenDone(locks.revokeAsync(holder.lock(), holder.token(), OUTAGE), (count, refusal) -> {
                        if (refusal == null) {
                            wasRevoked(holder.token());
                        }
                    });
                }
                machine.later(machines.upTo(4_000), () -> revokeForever(machine, locks));
            });
        }

        private void wasRevoked(long token) {
            boolean isHeld = uses.values().stream().flatMap(List::stream).toList().stream()
                    .anyMatch(use -> use.held().token() == token && isSure(use));
            if (isHeld) {
                violated(
                        "Revoked Means Lost", "the holder of " + token + " is still sure after revoking has succeeded");
            }
        }

        /** Waits for a permit, gives up now and then, and uses it for some steps. */
        private void useForever(Machines.Machine machine, String name, FencedLock lock, int permits) {
            if (isOver) {
                return;
            }
            Acquisition wanted = lock.request(true);
            switch (machines.random.nextInt(8)) {
                case 0, 1 -> machine.later(machines.upTo(2_000), () -> wanted.cancel(false));
                case 2 -> machine.later(machines.upTo(2_000), wanted::stopWaiting);
                default -> {}
            }
            Runnable next = () -> useForever(machine, name, lock, permits);
            whenDone(wanted, (held, failure) -> {
                if (failure != null) {
                    machine.later(machines.upTo(1_000), next);
                    return;
                }
                if (!tokens.add(held.token())) {
                    violated("One Holder per Token", "two holders have the token " + held.token());
                }
                held.onLoss(() -> lost.add(held));
                uses.computeIfAbsent(name, any -> new ArrayList<>()).add(new Use(machine, held, permits));
                use(machine, name, held, permits, machines.random.nextInt(6), next);
            });
        }

        private void use(Machines.Machine machine, String name, Held held, int permits, int steps, Runnable next) {
            boolean isSure = held.isSurelyMine();
            if (name.equals("file")) {
                write(machine, held, isSure);
            } else if (name.equals("table")) {
                useTable(held, permits == 1, isSure && !wasFrozen(machine));
            }
            List<Use> present = uses.getOrDefault(name, new ArrayList<>());
            List<Use> holders = present.stream().filter(this::isSure).toList();
            int limit = holders.stream().mapToInt(Use::permits).min().orElse(permits);
            if (holders.size() > limit) {
                violated("Enough Permits", holders.size() + " surely hold " + name + ", which has " + limit);
            }
            if (!isSure) {
                machine.later(machines.upTo(2_000), () -> staysLost(held));
            }
            if (steps == 0 || !isSure) {
                present.removeIf(use -> use.held() == held);
                held.close();
                turns.merge(machine.id, 1, Integer::sum);
                machine.later(machines.upTo(300), next);
            } else {
                machine.later(machines.upTo(500), () -> use(machine, name, held, permits, steps - 1, next));
            }
        }

        private void staysLost(Held held) {
            if (held.isSurelyMine()) {
                violated("Lost Stays Lost", "a lock that was announced as lost is held again");
            }
        }

        /** Asks for those whose process runs, and whose clocks have not stood still lately. */
        private boolean isSure(Use use) {
            if (!use.machine().isRunning() || wasFrozen(use.machine())) {
                return false;
            }
            if (lost.contains(use.held())) {
                staysLost(use.held());
            }
            return use.held().isSurelyMine();
        }

        private boolean wasFrozen(Machines.Machine machine) {
            return machines.time.now() < frozenUntil.getOrDefault(machine.id, 0L) + 3 * TIMEOUT.toNanos();
        }

        /** The file refuses tokens below the highest it has seen. That must not hit the present holder. */
        private void write(Machines.Machine machine, Held held, boolean isSure) {
            if (held.token() >= highestToken) {
                highestToken = held.token();
            } else if (isSure && !wasFrozen(machine)) {
                violated(
                        "Later Holders Have Greater Tokens",
                        "the file refused " + held.token() + " of the present holder after " + highestToken);
            }
        }

        /** The table refuses a write after any higher token, and a read after a write with a higher token. */
        private void useTable(Held held, boolean writes, boolean isSure) {
            if (held.token() >= (writes ? highestTableToken : highestTableWrite)) {
                highestTableToken = Math.max(highestTableToken, held.token());
                highestTableWrite = writes ? held.token() : highestTableWrite;
            } else if (isSure) {
                violated("Later Holders Have Greater Tokens", "the table refused the present holder " + held.token());
            }
        }

        private void count(Machines.Machine machine, Counter counter) {
            proposed++;
            whenDone(counter.addAndGetAsync(1), (value, failure) -> {
                added += failure == null ? 1 : 0;
                if (!isOver) {
                    machine.later(machines.upTo(300), () -> count(machine, counter));
                }
            });
        }

        /** Runs a callback. Reports failures that no fault explains, and exceptions, which the future would hide. */
        private <T> void whenDone(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> callback) {
            var _ = future.whenComplete((result, failure) -> {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                if (cause != null
                        && !(cause instanceof RaftException
                                || cause instanceof CancellationException
                                || cause instanceof TimeoutException)) {
                    violated("No Unexpected Error", "a request failed with " + cause);
                }
                try {
                    callback.accept(result, failure);
                } catch (RuntimeException e) {
                    violated("No Unexpected Error", "the application failed with " + e);
                }
            });
        }

        private static int claims(Machines.Machine machine) {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            try {
                machine.state().capture().writeTo(snapshot);
                DataInputStream source =
                        new DataInputStream(Bytes.wrap(snapshot.toByteArray()).asInputStream());
                source.skipNBytes(1 + Long.BYTES);
                return source.readInt();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
