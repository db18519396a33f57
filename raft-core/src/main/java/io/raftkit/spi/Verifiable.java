package io.raftkit.spi;

/**
 * A log store, snapshot store or state machine that finds damage in its files. A node verifies them slowly in the
 * background, reports damage as a risk, and mends it. The shipped stores implement this; a wrapper passes it on.
 */
@FunctionalInterface
public interface Verifiable {
    /** The same object at each call. A log store is asked only after it has recovered. */
    Verifier verifier();

    /** The verifier of a part, or {@link Verifier#NONE} if it has none. */
    static Verifier of(Object part) {
        return part instanceof Verifiable verifiable ? verifiable.verifier() : Verifier.NONE;
    }
}
