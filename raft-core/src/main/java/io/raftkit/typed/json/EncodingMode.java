package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import java.util.function.Supplier;

/**
 * The kind of value that a thread is encoding. Thread-local, so that it reaches JSON codecs inside other codecs.
 *
 * <p>Set by {@code Protocol} for commands, by {@code Queries} for queries and answers, and by
 * {@code ProtocolStateMachine} for results. Read by {@code MappedCodec}, {@code Format}, {@code OmittedFields},
 * {@code FixedOrder} and {@code BitSets}.
 */
public enum EncodingMode {
    /**
     * A value that has none of the other modes. Encoded as in release 0.3.0 unless that loses data, because stores
     * compare encoded bytes.
     */
    VALUE,
    /** A command. Empty fields marked with {@code Since} are omitted, so that earlier versions can read it. */
    COMMAND,
    /** A query or its answer. Encoded like a {@link #VALUE}, but refused like a command if it would change. */
    QUERY,
    /**
     * The result of a command that was appended below feature level 3. Encoded exactly as in release 0.3.0, because
     * nodes of that release may compare their results with this node's.
     */
    EARLIER_RESULT;

    private static final ThreadLocal<EncodingMode> CURRENT = ThreadLocal.withInitial(() -> VALUE);

    /** Runs code that encodes a value of this kind. */
    public Bytes run(Supplier<Bytes> encoder) {
        EncodingMode outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return encoder.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    boolean isCurrent() {
        return CURRENT.get() == this;
    }
}
