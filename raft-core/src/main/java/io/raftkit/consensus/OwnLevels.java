package io.raftkit.consensus;

import io.raftkit.model.Levels;

/** The levels that a server supports, and those that it lets come into force. */
final class OwnLevels {
    private final Levels supported;

    /** Lacks the application version while that is withheld. */
    private Levels declared;

    OwnLevels(Levels supported) {
        this.supported = supported;
        this.declared = supported;
    }

    Levels supported() {
        return supported;
    }

    Levels declared() {
        return declared;
    }

    void withholdVersion() {
        declared = new Levels(supported.features(), 0);
    }

    void releaseVersion() {
        declared = supported;
    }
}
