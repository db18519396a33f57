package io.raftkit.runtime.node;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.StorageException;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Log;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Whether the node is running, closed or failed; a failed node does nothing more. From any thread. */
public final class Lifecycle {
    private static final Log LOG = Log.of(Lifecycle.class);

    private final NodeSettings settings;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean closed;
    private volatile Consumer<Throwable> onFailure = cause -> {};

    public Lifecycle(NodeSettings settings) {
        this.settings = settings;
    }

    /** Sets the task that gets the cause when the node fails. */
    public void onFailure(Consumer<Throwable> task) {
        onFailure = task;
    }

    public boolean isRunning() {
        return !closed && failure.get() == null;
    }

    /** Marks the node as closed: tasks wrapped by {@link #guard} no longer run, and requests are refused. */
    public void close() {
        closed = true;
    }

    /**
     * Stops the node permanently. Later failures are ignored. A {@link CompletionException} is unwrapped to its cause.
     */
    public void fail(Throwable reported) {
        Throwable cause = Causes.of(reported);
        if (!closed && failure.compareAndSet(null, cause)) {
            if (cause instanceof StorageException || cause instanceof InvalidRequestException) {
                LOG.error("{} has failed and stops: {}", settings, cause.getMessage());
                LOG.debug("{} has failed", settings, cause);
            } else {
                LOG.error("{} has failed and stops", settings, cause);
            }
            onFailure.accept(cause);
        }
    }

    /** Wraps a task: it runs only while the node does, and if it throws, the node fails. */
    public Runnable guard(Runnable task) {
        return () -> {
            if (isRunning()) {
                try {
                    task.run();
                } catch (Throwable e) {
                    fail(e);
                }
            }
        };
    }

    /** The cause if the node has failed. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** The error for requests to a node that is closed or has failed. */
    public NodeStoppedException stopped() {
        Throwable cause = failure.get();
        return cause == null
                ? new NodeStoppedException(settings + " is closed")
                : new NodeStoppedException(settings + " has failed: " + cause.getMessage(), cause);
    }
}
