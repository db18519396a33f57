package io.raftkit.consensus;

import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import java.util.List;

/** The levels that a server supports, and those that it lets come into force. */
final class OwnLevels {
    /** The first byte of {@code SessionRequest.Declare}. The core reads nothing else of such requests. */
    private static final byte DECLARE = 8;

    private final Levels supported;

    /** Lacks the application version while that is withheld. */
    private Levels declared;

    private boolean isVersionBlocked;
    private List<NodeId> awaited = List.of();

    OwnLevels(Levels supported) {
        this.supported = supported;
        this.declared = supported;
    }

    Levels supported() {
        return supported;
    }

    Levels declared() {
        return isVersionBlocked ? new Levels(supported.features(), 0) : declared;
    }

    void withholdVersion() {
        declared = new Levels(supported.features(), 0);
    }

    void blockVersion(boolean isBlocked) {
        isVersionBlocked = isBlocked;
    }

    void releaseVersion() {
        declared = supported;
    }

    /** See {@link RaftCore#awaitDeclarations}. */
    List<NodeId> awaited() {
        return awaited;
    }

    void await(List<NodeId> members) {
        awaited = members;
    }

    static boolean isDeclaration(Proposal proposal) {
        return proposal.isOfSession()
                && !proposal.command().isEmpty()
                && proposal.command().at(0) == DECLARE;
    }
}
