package io.raftkit.client.admin;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Uploads the backups of a restore job one at a time, because a host accepts only a few uploads at once. The upload
 * thread ends when it is idle.
 */
public final class Uploads {
    /** Blocks until the host runs the group. */
    @FunctionalInterface
    public interface Sender {
        void send(GroupId group, NodeId host) throws IOException;
    }

    private final Sender sender;
    private final Executor thread = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DefaultThreadFactory("raftkit-restore", true));

    public Uploads(Sender sender) {
        this.sender = sender;
    }

    public CompletableFuture<Void> begin(GroupId group, NodeId host) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        sender.send(group, host);
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                thread);
    }
}
