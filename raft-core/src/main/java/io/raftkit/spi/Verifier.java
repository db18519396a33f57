package io.raftkit.spi;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds and reports damage (corruption) in the files of a {@link Verifiable} store. Thread-safe.
 *
 * <p>Damage lasts until the node has repaired it: for a snapshot store, until the next snapshot is committed; for a
 * {@link DurableStateMachine}, until the commit after a {@code restore}; for a log, until a compaction has removed it.
 * The store then quarantines the damaged files, see {@link #setAside}. A snapshot store no longer lists a snapshot that
 * was found damaged.
 */
public interface Verifier {
    /** A verifier that checks nothing, for stores without files. */
    Verifier NONE = () -> () -> -1;

    /** Begins a pass over all files, which may change meanwhile. Closing the store releases an unfinished pass. */
    Pass begin() throws IOException;

    /**
     * A description of the corruption that a {@link Pass} or any other read has found, and that is not repaired yet.
     * Must not block.
     */
    default Optional<String> damage() {
        return Optional.empty();
    }

    /** Sets a task to run, on any thread, when {@link #damage} is no longer empty. The task does not block. */
    default void onDamage(Runnable task) {}

    /** The directories to which corrupt files were moved, and which the operator has not removed yet. */
    default List<Path> setAside() throws IOException {
        return List.of();
    }

    /** Verifies all files now, and returns {@link #damage}. */
    default Optional<String> verify() throws IOException {
        Pass pass = begin();
        while (pass.next() >= 0) {
            // Each call verifies a piece.
        }
        return damage();
    }

    /** One reading of all files. Used by one thread at a time. */
    @FunctionalInterface
    interface Pass {
        /** The number of bytes to verify per call: small enough not to delay other work. */
        int PIECE_BYTES = 256 << 10;

        /**
         * Verifies the next piece.
         *
         * @return the number of bytes that were read, which may be 0; -1 at the end
         * @throws IOException if a file cannot be read. Corrupt content does not throw; it is reported by
         *     {@link Verifier#damage}
         */
        long next() throws IOException;
    }
}
