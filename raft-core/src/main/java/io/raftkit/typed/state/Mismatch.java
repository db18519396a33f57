package io.raftkit.typed.state;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A snapshot does not fit the declared type, or a state does not fit the version in force. */
final class Mismatch extends IOException {
    private static final long serialVersionUID = 1;

    /** What the state uses too early; null for another mismatch. */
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
                "the state uses " + what + ", which the version in force cannot read."
                        + " Raise applicationVersion, and guard its use by context.applicationVersion()",
                what,
                false);
    }

    /** Names the innermost field. Outer fields pass it on. */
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
