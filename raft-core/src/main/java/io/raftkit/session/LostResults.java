package io.raftkit.session;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tells the testkit about results that a typed state machine cannot encode. The answer itself cannot: it is the same as
 * for a null result, which is allowed, and a wrapper may change it. So the listener is thread-local.
 *
 * <p>Set by {@code StateMachineUnderTest} and {@code ObservedStateMachine} of the testkit. {@code Answers} reports to
 * it.
 */
public final class LostResults {
    private static final ThreadLocal<Consumer<Throwable>> LISTENER = ThreadLocal.withInitial(() -> cause -> {});

    private LostResults() {}

    /** Runs a call of a state machine, and passes the cause of each lost result to {@code listener}. */
    public static <T> T watch(Consumer<Throwable> listener, Supplier<T> call) {
        Consumer<Throwable> outer = LISTENER.get();
        LISTENER.set(listener);
        try {
            return call.get();
        } finally {
            LISTENER.set(outer);
        }
    }

    /** Reports that {@code JsonCodec} cannot encode a non-null result. Has no effect outside {@link #watch}. */
    public static void report(Throwable cause) {
        LISTENER.get().accept(cause);
    }
}
