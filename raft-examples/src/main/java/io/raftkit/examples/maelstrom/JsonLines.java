package io.raftkit.examples.maelstrom;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges messages over a pair of streams, one JSON object a line. One thread reads and calls the subscribers.
 * Another one writes, so that senders never block; the output queue is bounded.
 */
final class JsonLines implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JsonLines.class);
    private static final int MAX_LINE_BYTES = 16 << 20;
    private static final long MAX_QUEUED_BYTES = 64L << 20;
    private static final byte[] END = {};

    private final InputStream in;
    private final OutputStream out;
    private final Map<String, Consumer<JsonMessage>> subscribers = new ConcurrentHashMap<>();
    private final Consumer<JsonMessage> others;
    private final BlockingQueue<byte[]> queue = new LinkedBlockingQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private JsonLines(InputStream in, OutputStream out, Consumer<JsonMessage> others) {
        this.in = in;
        this.out = out;
        this.others = others;
    }

    /** Starts to read and write. Messages of types without a subscriber go to {@code others}. */
    static JsonLines start(InputStream in, OutputStream out, Consumer<JsonMessage> others) {
        JsonLines lines = new JsonLines(new BufferedInputStream(in, 1 << 16), out, others);
        thread("stdin", lines::read).start();
        thread("stdout", lines::write).start();
        return lines;
    }

    private static Thread thread(String name, Runnable task) {
        return Thread.ofPlatform().name(name).daemon().unstarted(task);
    }

    /** Passes messages of this type to {@code subscriber}; returns false if the type already has a subscriber. */
    boolean subscribe(String type, Consumer<JsonMessage> subscriber) {
        return subscribers.putIfAbsent(type, subscriber) == null;
    }

    void unsubscribe(String type, Consumer<JsonMessage> subscriber) {
        subscribers.remove(type, subscriber);
    }

    /** Queues a message; returns false if the queue is full or closed. */
    boolean offer(JsonMessage line) {
        byte[] bytes = line.toBytes();
        if (ended.isDone() || queuedBytes.addAndGet(bytes.length) > MAX_QUEUED_BYTES) {
            queuedBytes.addAndGet(-bytes.length);
            return false;
        }
        return queue.offer(bytes);
    }

    /** Completes when either stream has ended, or {@link #close} is called. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    private void read() {
        try {
            for (byte[] text = readLine(); text.length > 0; text = readLine()) {
                take(text);
            }
        } catch (IOException e) {
            LOG.debug("input ended: {}", e.toString());
        } finally {
            ended.complete(null);
        }
    }

    private void take(byte[] text) {
        JsonMessage.parse(text)
                .ifPresentOrElse(
                        line -> subscribers.getOrDefault(line.type(), others).accept(line),
                        () -> LOG.warn("skipped a malformed line of {} bytes", text.length));
    }

    /** The next line with its line feed; empty at the end of the stream. A line over the size limit is truncated. */
    private byte[] readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int each = in.read(); each >= 0; each = in.read()) {
            if (line.size() < MAX_LINE_BYTES) {
                line.write(each);
            }
            if (each == '\n') {
                break;
            }
        }
        return line.toByteArray();
    }

    private void write() {
        try (out) {
            for (byte[] line = queue.take(); line.length > 0; line = queue.take()) {
                out.write(line);
                queuedBytes.addAndGet(-line.length);
                if (queue.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException e) {
            LOG.debug("output ended: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.complete(null);
        }
    }

    /** Writes the queued messages and then closes the output stream. Later messages are refused. */
    @Override
    public void close() {
        ended.complete(null);
        queue.add(END);
    }
}
