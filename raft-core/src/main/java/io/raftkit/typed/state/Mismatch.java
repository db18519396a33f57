package io.raftkit.typed.state;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a snapshot does not match the declared type, or if the active application version could not read a state.
 */
final class Mismatch extends IOException {
    private static final long serialVersionUID = 1;

    /**
     * The field, type or value that the state uses although the active application version cannot read it; null for
     * other mismatches.
     */
    private final @Nullable String addition;

    private final boolean hasPlace;

    Mismatch(String message) {
        this(message, null, false);
    }

    private Mismatch(String message, @Nullable String addition, boolean hasPlace) {
        super(message);
        this.addition = addition;
        this.hasPlace = hasPlace;
    }

    static Mismatch expected(String what) {
        return new Mismatch("the snapshot does not fit the declared state: expected " + what
                + ". If a type has changed, change it back and add a new field");
    }

    static Mismatch notInForce(String what) {
        return new Mismatch(
                "the state uses " + what + ", which the active application version cannot read."
                        + " Raise applicationVersion, and guard its use by context.applicationVersion()",
                what,
                false);
    }

    /** Adds the field to the message, unless the message already names a more deeply nested field. */
    Mismatch in(Label field) {
        if (hasPlace) {
            return this;
        }
        String place = "in " + field.description();
        Mismatch placed =
                new Mismatch(place + ", " + getMessage(), addition == null ? null : addition + " " + place, true);
        placed.initCause(getCause());
        return placed;
    }

    @Nullable
    String addition() {
        return addition;
    }
}
