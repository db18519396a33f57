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
 * The versions of the snapshot that a thread captures, writes or restores. Arguments would not pass through the
 * wrappers that applications have written.
 *
 * @param versionInForce the application version in force at the snapshot's last entry
 * @param ownVersion the version of this node's application
 * @param recorded for each {@link Shaped#stateType}, the shape in force at that entry, if one is recorded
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

    /** Captures a state in this scope, in which it is also written. */
    public Capture capture(StateMachine machine) {
        Capture state = run(machine::capture);
        return new Capture() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                run(() -> {
                    state.writeTo(target);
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
        run(() -> {
            machine.restore(source);
            return source;
        });
    }

    /** Runs work in this scope. */
    public <T, E extends Exception> T run(Work<T, E> work) throws E {
        SnapshotScope outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return work.run();
        } finally {
            CURRENT.set(outer);
        }
    }
}
