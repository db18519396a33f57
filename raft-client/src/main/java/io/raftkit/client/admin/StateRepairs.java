package io.raftkit.client.admin;

import io.raftkit.RaftNode;
import io.raftkit.model.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves requests to rebuild or accept a member's state machine state, which only that member's server can do. Each
 * request completes with the index of the last entry in that state.
 */
public record StateRepairs(RaftNode node) {

    /** How long a request waits for the rebuild. Shorter than client timeouts. */
    private static final int ANSWER_SECONDS = 2;

    /**
     * Rebuilds the state. Fails with {@link FailureCode#UNDER_WAY} after two seconds. A repeated request then waits for
     * the same rebuild.
     */
    public CompletableFuture<Long> rebuild(NodeId member, @Nullable NodeId source) {
        requireOwn(member);
        return (source == null ? node.rebuildState() : node.rebuildState(source))
                .completeOnTimeout(0L, ANSWER_SECONDS, TimeUnit.SECONDS)
                .thenApply(index -> {
                    if (index == 0) {
                        throw FailureCode.UNDER_WAY.failure(
                                "the rebuild is not complete yet: repeat the request to wait");
                    }
                    return index;
                });
    }

    public CompletableFuture<Long> accept(NodeId member) {
        requireOwn(member);
        return node.acceptState();
    }

    private void requireOwn(NodeId member) {
        if (!member.equals(node.id())) {
            throw node.status().configuration().concerns(member)
                    ? FailureCode.NO_ADDRESS.failure("node " + node.id() + " does not know the HTTP address of "
                            + member + ": send the request to that server, or to its client port")
                    : MemberChanges.noMember(member);
        }
    }
}
