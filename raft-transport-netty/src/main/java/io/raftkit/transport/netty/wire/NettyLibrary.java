package io.raftkit.transport.netty.wire;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkit.error.TransportException;
import io.raftkit.libraries.Library;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Initializes the application's Netty, which may be 4.1, 4.2, or a mixture that does not work (ADR 0032). */
public final class NettyLibrary {
    private NettyLibrary() {}

    /**
     * Runs code that sets up channels, event loops or TLS on a thread of its own, and waits for it. Netty leaves a
     * thread-local on each thread that does so, which would keep the application's class loader alive for as long as
     * the caller's thread lives. Removing it afterwards would also remove the values of the application's own Netty.
     *
     * @throws TransportException if the version of a library on the class path is incompatible; and whatever
     *     {@code work} throws
     */
    public static <T> T setUp(Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, task -> new Thread(task, "raftkit-netty-setup").start())
                    .join();
        } catch (CompletionException e) {
            Throwable failure = e.getCause() == null ? e : e.getCause();
            if (failure instanceof TransportException explained) {
                throw explained;
            }
            Library.explain(failure).ifPresent(explanation -> {
                throw new TransportException(explanation, failure);
            });
            if (failure instanceof Error error) {
                throw error;
            }
            throw failure instanceof RuntimeException unchecked ? unchecked : e;
        }
    }

    /** Sends a frame without a socket, so that incompatible Netty jars fail here, not at each connection. */
    public static void tryOut() {
        EmbeddedChannel channel = new EmbeddedChannel(new KeepAlive(Duration.ofMinutes(1), new TransportLog("")));
        channel.writeOutbound(FrameWriter.keepAlive(channel.alloc()));
        channel.finishAndReleaseAll();
    }
}
