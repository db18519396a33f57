package io.raftkit.server.ui;

import io.raftkit.client.verdict.ServerView;
import io.raftkit.model.Configuration;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The nodes that a {@link LivePage} shows. */
interface LiveNodes {
    /** The ids of the nodes, in the order in which the page shows them. */
    List<String> ids();

    /** The members, as the page's own server knows them. */
    Configuration configuration();

    /** What the page's own server knows about a member that is connected, but has no HTTP address. */
    default Optional<ServerView> seen(String id) {
        return Optional.empty();
    }

    /** A problem of the page's own server that no node's panel on the page shows; empty if there is none. */
    default String notice() {
        return "";
    }

    /** Whether the page offers to crash, restart, cut off and heal nodes. */
    boolean canControl();

    /** The state of a node as {@link NodeView}, or an error response if it is not running. */
    CompletableFuture<HttpResponse> view(String id, HttpRequest request);

    /** Applies {@code crash}, {@code restart}, {@code cut} or {@code heal} to a node. */
    CompletableFuture<HttpResponse> control(String id, String action);
}
