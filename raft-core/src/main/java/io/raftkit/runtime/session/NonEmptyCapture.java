package io.raftkit.runtime.session;

import io.raftkit.machines.MachineStack;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.shapes.StrictStreams;
import io.raftkit.spi.CompleteCapture;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A capture that fails if a state machine without the mark {@link CompleteCapture} writes nothing, and has never
 * written anything for this node. Its {@code capture} may be a stub, so that only the replay of the whole log gives its
 * state.
 */
public final class NonEmptyCapture implements Capture {
    /** Bound by {@link #of} and read by {@link #ofPart}, with the application's wrappers between them. */
    private static final ScopedValue<Set<StateMachine>> PROVEN = ScopedValue.newInstance();

    /** The state machine has written nothing. */
    public static final class EmptyException extends IOException {
        private static final long serialVersionUID = 1;

        EmptyException(Class<?> machine) {
            super("the capture of " + machine.getName() + " writes nothing, so restoring it would erase the state."
                    + " Write the state in capture(), or implement CompleteCapture if no bytes are a valid state");
        }
    }

    private final Capture state;
    private final Class<?> type;
    private final Runnable onContent;

    private NonEmptyCapture(Capture state, Class<?> type, Runnable onContent) {
        this.state = state;
        this.type = type;
        this.onContent = onContent;
    }

    /** @param proven the state machines whose captures have had content; thread-safe, and extended by the capture */
    static Capture of(StateMachine machine, SnapshotScope scope, Set<StateMachine> proven) {
        return ScopedValue.where(PROVEN, proven).call(() -> checked(machine, () -> scope.capture(machine)));
    }

    /** Captures one of several state machines. Their combined capture has their names, so it is never empty. */
    public static Capture ofPart(StateMachine part) {
        return PROVEN.isBound() ? checked(part, part::capture) : part.capture();
    }

    private static Capture checked(StateMachine machine, Supplier<Capture> capture) {
        Set<StateMachine> proven = PROVEN.get();
        List<Object> layers = MachineStack.of(machine).layers(Object.class);
        return proven.contains(machine) || layers.stream().anyMatch(CompleteCapture.class::isInstance)
                ? capture.get()
                : new NonEmptyCapture(capture.get(), layers.getLast().getClass(), () -> proven.add(machine));
    }

    @Override
    public void writeTo(OutputStream target) throws IOException {
        if (!StrictStreams.write(state, target)) {
            throw new EmptyException(type);
        }
        onContent.run();
    }

    /** Throws if the capture fails before its first byte. Stores nothing, and aborts the writing at that byte. */
    static void probe(StateMachine machine, SnapshotScope scope, Set<StateMachine> proven) throws IOException {
        AtomicBoolean hasContent = new AtomicBoolean();
        try (Capture capture = of(machine, scope, proven)) {
            capture.writeTo(new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                    hasContent.set(true);
                    throw new IOException("the probe needs no more bytes");
                }
            });
        } catch (IOException | RuntimeException e) {
            if (!hasContent.get()) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        state.close();
    }
}
