package io.raftkit.runtime;

import io.raftkit.codec.EncodedMessage;
import io.raftkit.codec.MessageCodec;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Links and disks in virtual time, whose speed a test can change. They are fast at first. */
final class Hardware {
    /** Each direction of each link has its own bandwidth. 800 is 10 Mbit/s. */
    long linkNanosPerByte;

    Duration oneWay = Duration.ofMillis(1);

    /** Whether the links lose all messages. */
    boolean isCut;

    /** Whether the messages of a group do not wait for those of other groups, as if they took turns in small steps. */
    boolean hasLanes;

    private final VirtualLoop loop;
    private final Map<List<?>, Long> freeAt = new HashMap<>();

    /** Syncs all queued writes at once, as the shipped stores do. */
    final class Disk extends OverridableLog {
        Duration sync = Duration.ofMillis(2);
        long nanosPerByte;
        long nanosPerEntry;

        private List<CompletableFuture<Void>> queued = new ArrayList<>();
        private long queuedNanos;
        private boolean isBusy;

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            var _ = super.write(write);
            CompletableFuture<Void> done = new CompletableFuture<>();
            queued.add(done);
            queuedNanos += LogEntry.sizeBytes(write.entries()) * nanosPerByte
                    + write.entries().size() * nanosPerEntry;
            if (!isBusy) {
                syncQueued();
            }
            return done;
        }

        private void syncQueued() {
            List<CompletableFuture<Void>> batch = queued;
            isBusy = !batch.isEmpty();
            if (isBusy) {
                loop.schedule(sync.toNanos() + queuedNanos, () -> {
                    batch.forEach(write -> write.complete(null));
                    syncQueued();
                });
                queued = new ArrayList<>();
                queuedNanos = 0;
            }
        }
    }

    Hardware(VirtualLoop loop) {
        this.loop = loop;
    }

    Disk disk() {
        return new Disk();
    }

    /** Delays what a transport sends. As with Netty, only urgent messages between hosts overtake others. */
    Transport slow(String id, Transport transport) {
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("link")) {
                        return Optional.of(new Transport.Link(true, 0, 64 << 20));
                    }
                    if (!method.getName().equals("send")) {
                        return method.invoke(transport, arguments);
                    }
                    NodeId to = (NodeId) arguments[0];
                    Envelope envelope = (Envelope) arguments[1];
                    if (!isCut) {
                        loop.schedule(delay(NodeId.of(id), to, envelope), () -> transport.send(to, envelope));
                    }
                    return null;
                });
    }

    private long delay(NodeId from, NodeId to, Envelope envelope) {
        EncodedMessage message = MessageCodec.encode(envelope);
        long now = loop.nanoTime();
        List<?> lane = hasLanes ? List.of(from, to, envelope.group()) : List.of(from, to);
        // One more nanosecond keeps the order of the timers.
        long sentAt = Math.max(now, freeAt.getOrDefault(lane, now)) + message.sizeBytes() * linkNanosPerByte + 1;
        freeAt.put(lane, sentAt);
        boolean overtakes = message.isUrgent() && !envelope.group().equals(GroupId.DEFAULT);
        return oneWay.toNanos() + (overtakes ? 0 : sentAt - now);
    }
}
