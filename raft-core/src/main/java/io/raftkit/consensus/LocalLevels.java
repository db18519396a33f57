package io.raftkit.consensus;

import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import java.util.List;

/** The feature level and application version that a server supports, and those that it allows to be activated. */
final class LocalLevels {
    /**
     * The first byte of {@code SessionRequest.Declare}. That request declares an application version; the core reads no
     * more of it.
     */
    private static final byte DECLARE = 8;

    private final Levels supported;

    /** The supported {@link Levels}, with application version 0 while the version is withheld. */
    private Levels declared;

    private int versionLimit = Integer.MAX_VALUE;
    private List<NodeId> awaited = List.of();

    LocalLevels(Levels supported, boolean withholdsVersion) {
        this.supported = supported;
        this.declared = withholdsVersion ? new Levels(supported.features(), 0) : supported;
    }

    Levels supported() {
        return supported;
    }

    Levels declared() {
        return limited(declared);
    }

    /** The highest {@link Levels} with which a new cluster may begin. */
    Levels ofFirstMember() {
        return limited(supported);
    }

    private Levels limited(Levels levels) {
        return levels.application() > versionLimit ? new Levels(levels.features(), versionLimit) : levels;
    }

    void limitVersion(int highest) {
        versionLimit = highest;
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
