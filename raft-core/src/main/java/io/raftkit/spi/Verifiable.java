package io.raftkit.spi;

/**
 * A log store, snapshot store or state machine that can find corruption in its files. A node verifies the files slowly
 * in the background, reports corruption as a {@code Risk}, and repairs it. The shipped stores implement this; a wrapper
 * should implement it by delegating.
 */
@FunctionalInterface
public interface Verifiable {
    /** Returns the verifier, the same instance on every call. On a log store, called only after {@code recover}. */
    Verifier verifier();

    /** The verifier of a store or state machine, or {@link Verifier#NONE} if {@code part} is not {@code Verifiable}. */
    static Verifier of(Object part) {
        return part instanceof Verifiable verifiable ? verifiable.verifier() : Verifier.NONE;
    }
}
