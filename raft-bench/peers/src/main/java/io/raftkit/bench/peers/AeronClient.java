package io.raftkit.bench.peers;

import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.raftkit.bench.cluster.Completion;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * A client session with the cluster. It closes when the member in this process is no longer the leader.
 *
 * <p>The cluster answers each applied command with its request number; a separate thread polls for the answers.
 * {@link AeronCluster} allows only one thread at a time, so a lock protects it from that thread and those that submit
 * commands.
 */
final class AeronClient implements AutoCloseable {
    /** The cluster closes a session after 10 s without a message. */
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RETRY_NANOS = 1_000;

    private final Map<Long, Completion> pending;
    private final BooleanSupplier isLeader;
    private final AtomicLong submitted = new AtomicLong();
    private final Thread poller = new Thread(this::run, "aeron-client");
    private volatile boolean isStopping;
    private volatile boolean isClosed;

    /** Guards {@link #cluster} and {@link #message}. */
    private final Object lock = new Object();

    private final AeronCluster cluster;
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();

    private AeronClient(AeronCluster cluster, Map<Long, Completion> pending, BooleanSupplier isLeader) {
        this.cluster = cluster;
        this.pending = pending;
        this.isLeader = isLeader;
    }

    /**
     * Opens a session.
     *
     * @param isLeader whether this member still leads; a deposed leader may never answer the commands it has received
     * @throws io.aeron.exceptions.TimeoutException if the cluster does not answer
     */
    static AeronClient connect(String aeronDirectory, String ingressEndpoints, BooleanSupplier isLeader) {
        Map<Long, Completion> pending = new ConcurrentHashMap<>();
        AeronCluster cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeronDirectoryName(aeronDirectory)
                .ingressChannel("aeron:udp")
                .ingressEndpoints(ingressEndpoints)
                .egressChannel(AeronEndpoints.ANY)
                .egressListener((session, timestamp, buffer, offset, length, header) -> {
                    Completion completion = pending.remove(buffer.getLong(offset));
                    if (completion != null) {
                        completion.done(null);
                    }
                })
                .errorHandler(AeronNode::onError));
        AeronClient client = new AeronClient(cluster, pending, isLeader);
        client.poller.start();
        return client;
    }

    boolean isClosed() {
        return isClosed;
    }

    void submit(byte[] command, Completion completion) {
        long number = submitted.getAndIncrement();
        pending.put(number, completion);
        long result = offer(number, command);
        while (result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION) {
            LockSupport.parkNanos(this, RETRY_NANOS);
            result = offer(number, command);
        }
        if (result < 0) {
            fail(number, Publication.errorString(result));
        } else if (isClosed) {
            // The polling thread may have failed the pending commands before this one was added.
            fail(number, "the client is closed");
        }
    }

    private long offer(long number, byte[] command) {
        synchronized (lock) {
            message.putLong(0, number);
            message.putBytes(Long.BYTES, command);
            return cluster.offer(message, 0, Long.BYTES + command.length);
        }
    }

    private void fail(Long number, String reason) {
        Completion completion = pending.remove(number);
        if (completion != null) {
            completion.done(new IllegalStateException(reason));
        }
    }

    private void run() {
        try {
            poll();
        } finally {
            synchronized (lock) {
                cluster.close();
            }
            isClosed = true;
            pending.keySet().forEach(number -> fail(number, "the client is closed"));
        }
    }

    private void poll() {
        IdleStrategy idle = AeronNode.idleStrategy();
        long lastKeepAlive = System.nanoTime();
        while (!isStopping && isLeader.getAsBoolean()) {
            long now = System.nanoTime();
            int work;
            synchronized (lock) {
                work = cluster.pollEgress();
                if (cluster.isClosed()) {
                    return;
                }
                if (now - lastKeepAlive > KEEP_ALIVE_NANOS && cluster.sendKeepAlive()) {
                    lastKeepAlive = now;
                }
            }
            idle.idle(work);
        }
    }

    @Override
    public void close() {
        isStopping = true;
        try {
            poller.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
