package io.raftkit.client.protocol;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Hands items from any thread to an event loop, which processes them in batches, and reads its sockets between batches.
 * With plain tasks, Netty 4.2 would not read for up to a second while new tasks keep arriving.
 */
public final class Mailbox<T> {
    private final EventLoop loop;
    private final Consumer<List<T>> consumer;
    private final Queue<T> items = new ConcurrentLinkedQueue<>();

    /** Items that the consumer has not finished. While there are any, a delivery is scheduled. */
    private final AtomicInteger size = new AtomicInteger();

    /** The consumer may change each list that it gets. */
    public Mailbox(EventLoop loop, Consumer<List<T>> consumer) {
        this.loop = loop;
        this.consumer = consumer;
    }

    /** Adds an item. It may be dropped once the event loop shuts down. */
    public void add(T item) {
        items.add(item);
        if (size.getAndIncrement() == 0) {
            try {
                loop.execute(this::deliver);
            } catch (RejectedExecutionException e) {
                items.clear();
            }
        }
    }

    private void deliver() {
        int count = size.get();
        List<T> batch = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            batch.add(items.remove());
        }
        try {
            consumer.accept(batch);
        } finally {
            if (size.addAndGet(-count) > 0 && !loop.isShuttingDown()) {
                var _ = loop.schedule(this::deliver, 1, TimeUnit.NANOSECONDS); // timers run after the sockets
            }
        }
    }
}
