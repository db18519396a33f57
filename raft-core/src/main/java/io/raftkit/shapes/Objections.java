package io.raftkit.shapes;

import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * The objections of codecs to values that a node must encode nevertheless. An exception in {@code apply} would stop
 * every node and every replay, and one in a timer or a capture would stop all timers or snapshots.
 *
 * <p>A thread-local scope. Set by {@code ReplicatedState} and {@code LeaderTimers}. Read by {@code MappedCodec}.
 */
public final class Objections {
    private static final ThreadLocal<@Nullable Objections> CURRENT = new ThreadLocal<>();
    private static final int MAX_RISKS = 16;

    private final Log log = Log.of(Objections.class);
    private final Set<Risk> risks = new CopyOnWriteArraySet<>();

    /** Runs work during which an objection becomes one of the {@link #risks}, instead of an exception. */
    public <T, E extends Exception> T collect(SnapshotScope.Work<T, E> work) throws E {
        Objections outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return work.run();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Collects while a state is captured, and while the capture is written. */
    public Capture collectOfCapture(SnapshotScope.Work<Capture, RuntimeException> work) {
        Capture state = collect(work);
        return new Capture() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                collect(() -> {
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

    public static boolean areCollected() {
        return CURRENT.get() != null;
    }

    /**
     * Throws {@link IllegalArgumentException}, except in {@code apply}, a timer or a snapshot.
     *
     * @param objection null for none. It must not quote data, because users with the role {@code monitor} see risks
     */
    public static void raise(@Nullable String objection) {
        if (objection == null) {
            return;
        }
        Objections current = CURRENT.get();
        if (current == null && !ApplyScope.isEntered() && SnapshotScope.current() == null) {
            throw new IllegalArgumentException(objection);
        }
        Risk risk = new Risk(Risk.Kind.SETUP, "the state machine encodes JSON that may lose data: " + objection);
        if (current != null && current.risks.size() < MAX_RISKS && current.risks.add(risk)) {
            current.log.warn("{}", risk.description());
        }
    }

    public List<Risk> risks() {
        return List.copyOf(risks);
    }
}
