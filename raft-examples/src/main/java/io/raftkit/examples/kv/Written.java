package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/**
 * The result of a {@link Write}.
 *
 * @param version of the new value, see {@link Pair#version}; 0 if there is none
 */
public record Written(Outcome outcome, long version) {
    /** The outcome of a write. */
    public enum Outcome {
        /** The pair was changed. */
        DONE(0),
        /** There was no pair to delete. */
        ABSENT(1),
        /** The condition {@link Write#expected} was not met, so nothing was changed. */
        OTHER_VALUE(2),
        /** The {@link Write#id} was already used by a different write, so nothing was changed. */
        OTHER_WRITE(3),
        /** The store cannot keep the result for another {@link Write#id}, so nothing was changed. */
        TOO_MANY_IDS(4),
        /** A member runs a version that does not support this write, so nothing was changed. */
        NOT_YET_POSSIBLE(5);

        /** The code of the outcome in stored results. */
        private final byte code;

        Outcome(int code) {
            this.code = (byte) code;
        }
    }

    static Written of(Outcome outcome) {
        return new Written(outcome, 0);
    }

    Bytes encode() {
        return Bytes.wrap(ByteBuffer.allocate(1 + Long.BYTES)
                .put(outcome.code)
                .putLong(version)
                .array());
    }

    /** Decodes the result of a write. Empty bytes mean that a value was set without a {@link Pair#version}. */
    static Written decode(Bytes encoded) {
        if (encoded.isEmpty()) {
            return of(Outcome.DONE);
        }
        Outcome outcome = Stream.of(Outcome.values())
                .filter(each -> each.code == encoded.at(0))
                .findFirst()
                .orElseThrow();
        return new Written(outcome, encoded.longAt(1));
    }
}
