package io.raftkit.client.admin;

import io.raftkit.client.verdict.StatusReply;
import io.raftkit.model.NodeId;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives the command line a server's whole {@link StatusReply} through a {@code RemoteAdministration}, whose public API
 * must not expose that internal type.
 */
public final class StatusOfClient {
    private static volatile @Nullable BiFunction<Object, NodeId, CompletableFuture<StatusReply>> asker;

    private StatusOfClient() {}

    /** {@code RemoteAdministration} calls this when it is loaded. */
    public static void askWith(BiFunction<Object, NodeId, CompletableFuture<StatusReply>> ofAdministration) {
        asker = ofAdministration;
    }

    public static CompletableFuture<StatusReply> ask(Object administration, NodeId server) {
        return Objects.requireNonNull(asker).apply(administration, server);
    }
}
