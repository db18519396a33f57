package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import java.util.function.Supplier;

/** Tells the JSON codecs on a thread what they write, also behind a codec of the application. */
public enum EncodingMode {
    /** Has the bytes of 0.3.0, unless those lose something: stores and maps compare keys and values as bytes. */
    VALUE,
    /** Lacks the new fields that are empty. */
    COMMAND,
    /** Always has the bytes of 0.3.0: below feature level 3, such members compare their results with it. */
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
