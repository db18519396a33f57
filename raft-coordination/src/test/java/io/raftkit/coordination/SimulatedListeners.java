package io.raftkit.coordination;

import io.raftkit.error.ResultTooLongException;
import io.raftkit.typed.Codec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The maps and listeners of {@link CoordinationSimulation}. Applications count the value of each key up by {@code
 * replace}, so a listener must hear consecutive numbers, unless its process was told of a gap in the events. Listeners
 * come and go. Their first reads may fail or arrive late, and events may arrive late, so they begin both before and
 * after the events that their process is receiving.
 */
final class SimulatedListeners {
    private static final List<String> MAPS = List.of("a", "ab");
    private static final List<String> KEYS = List.of("x", "y");
    private static final int PER_PROCESS = 4;

    private final Machines machines;
    private final BiConsumer<String, String> violated;
    private final Map<String, List<Listener>> byMachine = new HashMap<>();

    /** The highest value of each key that a writer has seen acknowledged, by map and key. */
    private final Map<String, Integer> acknowledged = new HashMap<>();

    private boolean isOver;

    /** {@code violated} receives the name of a property, and how it was violated. */
    SimulatedListeners(Machines machines, BiConsumer<String, String> violated) {
        this.machines = machines;
        this.violated = violated;
    }

    /** A value that a listener has heard, and the number of gaps that its process had by then. */
    private record Heard(int value, int gaps) {}

    private final class Listener implements ReplicatedMap.Listener<String> {
        private final String map = any(MAPS);
        private final Map<String, Integer> atStart = Map.copyOf(acknowledged);
        private final Map<String, Heard> heard = new HashMap<>();
        private final Tap tap;
        private final ReplicatedMap.Subscription subscription;
        private boolean isClosed;

        Listener(Coordination coordination, Tap tap) {
            this.tap = tap;
            this.subscription = coordination.map(map, Codec.TEXT).listen(this);
        }

        @Override
        public void changed(String key, Optional<String> text) {
            int value = number(text);
            Heard last = heard.put(key, new Heard(value, tap.gaps));
            String what = "a listener of " + map + "/" + key + " heard " + value + " after " + last;
            if (isClosed) {
                violated.accept("Closed Listeners Hear Nothing", what);
            } else if (value < atStart.getOrDefault(map + "/" + key, 0)) {
                violated.accept("Present Values First", what + ", but began at " + atStart);
            } else if (last != null && value <= last.value()) {
                violated.accept("No Change Is Doubled", what);
            } else if (last != null && value > last.value() + 1 && tap.gaps == last.gaps()) {
                violated.accept("No Change Is Lost", what);
            }
            if (machines.random.nextInt(500) == 0) {
                RuntimeException failure = new IllegalStateException("a simulated failure of a listener");
                failure.setStackTrace(new StackTraceElement[0]); // keeps the log of a search short
                throw failure;
            }
        }

        boolean hasHeard(Map<String, String> values) {
            return KEYS.stream()
                    .allMatch(key -> heard.getOrDefault(key, new Heard(0, 0)).value()
                            == number(Optional.ofNullable(values.get(key))));
        }

        void close() {
            isClosed = true;
            subscription.close();
        }
    }

    /** Returns the access for the {@link Coordination} of a process that has just started. */
    Tap tap(Machines.Machine machine) {
        Tap tap = new Tap(machine.node());
        tap.mapDelivery = sometimesLate(machine, 2, 1_000);
        tap.eventDelivery = sometimesLate(machine, 10, 200);
        tap.mapFailure = () -> machines.random.nextInt(20) == 0 ? new ResultTooLongException("simulated", 0) : null;
        return tap;
    }

    private Consumer<Runnable> sometimesLate(Machines.Machine machine, int oneIn, int millis) {
        return delivery -> {
            if (machine.isUp() && machines.random.nextInt(oneIn) == 0) {
                machine.later(machines.upTo(millis), delivery);
            } else {
                delivery.run();
            }
        };
    }

    /** Begins to write and to listen in a process, unless {@link #stopWriting} was called. */
    void run(Machines.Machine machine, Coordination coordination, Tap tap) {
        List<Listener> listeners = new ArrayList<>();
        byMachine.put(machine.id, listeners);
        listenForever(machine, coordination, tap, listeners);
        writeForever(machine, coordination);
    }

    private void listenForever(Machines.Machine machine, Coordination coordination, Tap tap, List<Listener> listeners) {
        if (isOver) {
            return;
        }
        if (listeners.size() == PER_PROCESS) {
            // The first one stays, and so lives through every fault of its process.
            listeners.remove(machines.random.nextInt(1, PER_PROCESS)).close();
        }
        listeners.add(new Listener(coordination, tap));
        machine.later(machines.upTo(3_000), () -> listenForever(machine, coordination, tap, listeners));
    }

    private void writeForever(Machines.Machine machine, Coordination coordination) {
        if (isOver) {
            return;
        }
        String name = any(MAPS);
        String key = any(KEYS);
        ReplicatedMap<String> map = coordination.map(name, Codec.TEXT);
        var _ = map.getAsync(key)
                .thenCompose(present -> increment(map, key, present).thenAccept(isDone -> {
                    if (isDone) {
                        acknowledged.merge(name + "/" + key, number(present) + 1, Math::max);
                    }
                }))
                .whenComplete((done, failure) ->
                        machine.later(machines.upTo(500), () -> writeForever(machine, coordination)));
    }

    private static CompletableFuture<Boolean> increment(
            ReplicatedMap<String> map, String key, Optional<String> present) {
        return present.isPresent()
                ? map.replaceAsync(key, present.get(), Integer.toString(number(present) + 1))
                : map.putIfAbsentAsync(key, "1").thenApply(Optional::isEmpty);
    }

    private static int number(Optional<String> value) {
        return value.map(Integer::parseInt).orElse(0);
    }

    private String any(List<String> names) {
        return names.get(machines.random.nextInt(names.size()));
    }

    void stopWriting() {
        isOver = true;
    }

    /** Waits until the listeners of all running processes have heard the final values, and closes them. */
    void end(Coordination reader, BiConsumer<String, BooleanSupplier> await) {
        if (acknowledged.isEmpty()) {
            violated.accept("Liveness", "no change of a map succeeded");
        }
        List<Listener> open = machines.all.stream()
                .filter(Machines.Machine::isUp)
                .flatMap(machine -> byMachine.getOrDefault(machine.id, List.of()).stream())
                .toList();
        for (String map : MAPS) {
            Map<String, String> values =
                    machines.get(reader.map(map, Codec.TEXT).allAsync());
            await.accept(
                    "all listeners of " + map + " to hear " + values,
                    () -> open.stream().allMatch(each -> !each.map.equals(map) || each.hasHeard(values)));
        }
        open.forEach(Listener::close);
    }
}
