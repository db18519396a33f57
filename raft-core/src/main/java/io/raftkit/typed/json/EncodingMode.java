package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import java.util.function.Supplier;

/** The kind of value that a thread is encoding. Thread-local, so that it reaches JSON codecs inside other codecs. */
public enum EncodingMode {
    /** Any other value. Encoded as in release 0.3.0 unless that loses data, because stores compare encoded bytes. */
    VALUE,
    /** A command. Empty fields marked with {@code Since} are omitted, so that earlier versions can read it. */
    COMMAND,
    /** A result below feature level 3. Encoded exactly as in release 0.3.0, whose nodes compare results with ours. */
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
