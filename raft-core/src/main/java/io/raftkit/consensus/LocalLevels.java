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

    /** The first byte of {@code SessionRequest.Compare}, a statement in the comparison of replicas. */
    private static final byte COMPARE = 9;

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

    /** Whether a proposal is a server's declaration, or its statement in the comparison of replicas. */
    static boolean isOfMember(Proposal proposal) {
        return proposal.isOfSession()
                && !proposal.command().isEmpty()
                && (proposal.command().at(0) == DECLARE || proposal.command().at(0) == COMPARE);
    }
}
