package io.raftkit.typed.state;

import java.io.IOException;

/** A snapshot does not fit the declared type, or a state does not fit the version in force. */
final class Mismatch extends IOException {
    private static final long serialVersionUID = 1;

    Mismatch(String message) {
        super(message);
    }

    static Mismatch expected(String what) {
        return new Mismatch("the snapshot does not fit the declared state: expected " + what
                + ". If a type has changed, change it back and add a new field");
    }

    static Mismatch notInForce(String what) {
        return new Mismatch("the state uses " + what + ", which the version in force cannot read."
                + " Raise applicationVersion, and guard its use by context.applicationVersion()");
    }

    /** Names the innermost field. The result is no {@code Mismatch}, so outer fields pass it on. */
    IOException in(Label field) {
        return new IOException("in " + field.description() + ", " + getMessage(), getCause());
    }
}
