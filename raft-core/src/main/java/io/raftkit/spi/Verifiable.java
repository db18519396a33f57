package io.raftkit.spi;

/**
 * A log store, snapshot store or state machine that finds damage in its files. A node verifies them slowly in the
 * background, reports damage as a risk, and repairs it. The shipped stores implement this; a wrapper should implement
 * it by delegating.
 */
@FunctionalInterface
public interface Verifiable {
    /** Returns the verifier, the same instance on every call. On a log store, called only after {@code recover}. */
    Verifier verifier();

    /** The verifier of a part, or {@link Verifier#NONE} if it has none. */
    static Verifier of(Object part) {
        return part instanceof Verifiable verifiable ? verifiable.verifier() : Verifier.NONE;
    }
}
