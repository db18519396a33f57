package io.raftkit.client.admin;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.raftkit.client.jobs.Hosts;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Asks other hosts about a group, with the token of the administrator whose request is being served. */
public interface OtherHosts {
    /** The implementation for a host that cannot reach other hosts: it knows none, and every request fails. */
    OtherHosts NONE = new OtherHosts() {
        @Override
        public Set<NodeId> known() {
            return Set.of();
        }

        @Override
        public CompletableFuture<List<NodeId>> members(NodeId host, GroupId group) {
            return failedFuture(FailureCode.NO_ADDRESS.failure("the address of host " + host + " is not known"));
        }
    };

    /** The hosts whose address is known. */
    Set<NodeId> known();

    /** The members that a host's replica knows. Fails with {@link FailureCode#NO_GROUP} if the host has none. */
    CompletableFuture<List<NodeId>> members(NodeId host, GroupId group);

    /**
     * Calls {@code request} with a {@link Hosts} that reaches all hosts, including this one, at their client ports.
     * Fails by default.
     */
    default <T> CompletableFuture<T> relay(Function<Hosts, CompletableFuture<T>> request) {
        return failedFuture(FailureCode.NO_ADDRESS.failure(
                "this server has no client port, so it cannot ask other hosts at theirs"));
    }
}
