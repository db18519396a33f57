package io.raftkit.consensus;

import io.raftkit.model.Levels;
import io.raftkit.model.Proposal;

/** The levels that a server supports, and those that it lets come into force. */
final class OwnLevels {
    /** The first byte of {@code SessionRequest.Declare}. The core reads nothing else of such requests. */
    private static final byte DECLARE = 8;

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

    static boolean isDeclaration(Proposal proposal) {
        return proposal.isOfSession()
                && !proposal.command().isEmpty()
                && proposal.command().at(0) == DECLARE;
    }
}
