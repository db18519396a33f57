package io.raftkit.shapes;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Version information for the snapshot that the current thread captures, writes or restores. It is thread-local because
 * state machine wrappers written by applications would not forward extra arguments.
 *
 * <p>Set by {@code ReplicatedState} and {@code StateHasher}, with a scope from {@code LocalSchemas}.
 * {@code AbsentMachines} replaces it to restore a state of an earlier version; {@code AbsentMachines} and
 * {@code NamedMachine} also suspend it. Read by those two, and by {@code SnapshotVersion},
 * {@code DeclaredStateMachine}, {@code MappedCodec} and {@code OmittedFields}.
 *
 * @param versionInForce the active application version at the snapshot's last entry
 * @param ownVersion the version of this node's application
 * @param recorded for each {@link SchemaProvider#stateType}, the active schema at that entry, if one is recorded
 */
public record SnapshotScope(int versionInForce, int ownVersion, Map<Described, Bytes> recorded) {
    private static final ThreadLocal<@Nullable SnapshotScope> CURRENT = new ThreadLocal<>();

    /** Work on a snapshot. */
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /** The scope of this thread; null outside a snapshot. */
    public static @Nullable SnapshotScope current() {
        return CURRENT.get();
    }

    /** Captures a state in this scope. The returned capture also writes in this scope, on whichever thread. */
    public Capture capture(StateMachine machine) {
        Capture state = run(machine::capture);
        return new Capture() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                run(() -> {
                    StrictStreams.write(state, target);
                    return target;
                });
            }

            @Override
            public void close() {
                state.close();
            }
        };
    }

    /** Restores a state in this scope. */
    public void restore(StateMachine machine, InputStream source) throws IOException {
        run(() -> ApplyScope.run(() -> {
            StrictStreams.restore(machine, source);
            return source;
        }));
    }

    /** Runs work in this scope. */
    public <T, E extends Exception> T run(Work<T, E> work) throws E {
        return in(this, work);
    }

    /** Runs work without a scope, so that {@link #current} returns null meanwhile. */
    public static <T, E extends Exception> T outside(Work<T, E> work) throws E {
        return in(null, work);
    }

    private static <T, E extends Exception> T in(@Nullable SnapshotScope scope, Work<T, E> work) throws E {
        SnapshotScope outer = CURRENT.get();
        CURRENT.set(scope);
        try {
            return work.run();
        } finally {
            CURRENT.set(outer);
        }
    }
}
