package io.raftkit.examples.grpc;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.raftkit.codec.MalformedMessageException;
import io.raftkit.codec.MessageCodec;
import io.raftkit.error.TransportException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transport on gRPC, with addresses of the form {@code host:port}. Each server opens one bidirectional stream to each
 * member. Unary calls would reorder the messages, which costs resends. If a server has no stream to a peer, such as one
 * that wants to join, it answers on the stream that the peer has opened.
 *
 * <p>The example has no TLS, and trusts the id that a peer sends. It does not implement {@link #hint}, {@link #link}
 * and {@link #redialTime}.
 */
public final class GrpcTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcTransport.class);
    private static final int MAX_MESSAGE_BYTES = 4 << 20;

    /**
     * gRPC queues without a limit, but a stream is not ready while it has queued this much direct memory. Keep it at
     * least as large as {@code maxPendingBytes}: a follower forwards that much at once, and never repeats a command.
     */
    private static final int MAX_QUEUED_BYTES = 64 << 20;

    /** The most messages of a stream that wait for delivery. Beyond that, flow control stops the sender. */
    private static final int MAX_UNDELIVERED = 16;

    private static final long REDIAL_MILLIS = 200;
    private static final long KEEP_ALIVE_SECONDS = 10;
    private static final Metadata.Key<String> FROM = Metadata.Key.of("raft-from", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> TO = Metadata.Key.of("raft-to", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> CLUSTER =
            Metadata.Key.of("raft-cluster", Metadata.ASCII_STRING_MARSHALLER);
    private static final MethodDescriptor<Bytes, Bytes> EXCHANGE = MethodDescriptor.newBuilder(
                    new Frames(), new Frames())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("raftkit.Transport/Exchange")
            .build();

    /** Runs all callbacks of gRPC, and all changes of the fields below. Discards tasks after {@link #close}. */
    private final ScheduledExecutorService events = new ScheduledThreadPoolExecutor(
            1, task -> new Thread(task, "grpc-transport"), new ThreadPoolExecutor.DiscardPolicy());

    /** Looks up names, which can block for seconds. Each peer uses at most one thread. */
    private final ExecutorService lookups = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "grpc-transport-lookup");
        thread.setDaemon(true); // close() cannot interrupt a lookup
        return thread;
    });

    private final Map<NodeId, Stream> outgoing = new ConcurrentHashMap<>();
    private final Map<NodeId, Stream> incoming = new ConcurrentHashMap<>();
    private final Map<Endpoint, ManagedChannel> channels = new HashMap<>();
    private final Set<Endpoint> resolving = new HashSet<>();
    private final Set<Endpoint> unresolved = new HashSet<>();
    private List<Endpoint> members = List.of();
    private List<Endpoint> others = List.of();
    private ClusterId cluster = ClusterId.NONE;

    /** The servers without a stream that {@link #send} was called for since the last {@link #redial}. */
    private final Set<NodeId> wanted = ConcurrentHashMap.newKeySet();

    private volatile String self = "";
    private volatile Receiver receiver = (from, envelope) -> {};
    private volatile @Nullable Server server;
    private volatile boolean isClosed;

    @Override
    public void start(Local local, Receiver target) {
        self = local.self().id().value();
        receiver = target;
        try {
            URI address = URI.create("//" + local.self().address());
            server = NettyServerBuilder.forAddress(new InetSocketAddress(address.getHost(), address.getPort()))
                    .addService(ServerServiceDefinition.builder("raftkit.Transport")
                            .addMethod(EXCHANGE, this::accept)
                            .build())
                    .executor(events)
                    .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                    .keepAliveTime(KEEP_ALIVE_SECONDS, SECONDS)
                    .permitKeepAliveTime(KEEP_ALIVE_SECONDS / 2, SECONDS)
                    .build()
                    .start();
        } catch (IOException | IllegalArgumentException e) {
            throw new TransportException("cannot listen on " + local.self().address(), e);
        }
        var _ = events.scheduleWithFixedDelay(this::redial, REDIAL_MILLIS, REDIAL_MILLIS, MILLISECONDS);
    }

    @Override
    public void reconfigure(ClusterId newCluster, List<Endpoint> newMembers, List<Endpoint> newOthers) {
        events.execute(() -> {
            cluster = newCluster;
            members = newMembers;
            others = newOthers;
            redial();
        });
    }

    @Override
    public void send(NodeId to, Envelope envelope) {
        Stream stream = outgoing.getOrDefault(to, incoming.get(to));
        if (stream == null) {
            wanted.add(to);
            return;
        }
        Bytes frame = MessageCodec.encode(envelope).toBytes();
        if (frame.length() <= MAX_MESSAGE_BYTES) { // a longer one would end the stream
            stream.offer(frame);
        }
    }

    @Override
    public int maxPayloadBytes() {
        return MAX_MESSAGE_BYTES - MessageCodec.MAX_OVERHEAD_BYTES;
    }

    @Override
    public void close() {
        isClosed = true;
        events.execute(() -> {
            channels.values().forEach(ManagedChannel::shutdownNow);
            lookups.shutdown();
        });
        try {
            Server started = server;
            if (started != null) {
                started.shutdownNow().awaitTermination();
            }
            events.shutdown();
            events.awaitTermination(Long.MAX_VALUE, SECONDS);
        } catch (InterruptedException e) {
            events.shutdown();
            Thread.currentThread().interrupt();
        }
    }

    /** Closes the channels to outdated addresses, and opens the missing ones. */
    private void redial() {
        channels.forEach((peer, channel) -> {
            if (!isKnown(peer)) {
                channel.shutdownNow();
            }
        });
        unresolved.removeIf(peer -> !isKnown(peer));
        members.forEach(this::dial);
        others.stream().filter(other -> wanted.contains(other.id())).forEach(this::dial);
        wanted.clear();
    }

    private boolean isKnown(Endpoint peer) {
        return members.contains(peer) || others.contains(peer);
    }

    /** Looks the name up first, because gRPC logs a stack trace for each channel whose name does not resolve. */
    private void dial(Endpoint peer) {
        if (isClosed || peer.id().value().equals(self) || channels.containsKey(peer) || !resolving.add(peer)) {
            return;
        }
        lookups.execute(() -> {
            boolean isResolved = resolves(peer);
            events.execute(() -> {
                resolving.remove(peer);
                if (isResolved) {
                    unresolved.remove(peer);
                    connect(peer);
                } else if (unresolved.add(peer)) {
                    LOG.warn("{} cannot resolve the name of {}, and keeps trying", self, peer);
                }
            });
        });
    }

    private static boolean resolves(Endpoint peer) {
        try {
            return InetAddress.getAllByName(peer.address().replaceFirst(":\\d+$", "")).length > 0;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Each attempt has a new channel, because a channel that has failed waits up to two minutes to reconnect. */
    private void connect(Endpoint peer) {
        if (isClosed || !isKnown(peer)) {
            return;
        }
        ManagedChannel channel;
        try {
            channel = NettyChannelBuilder.forTarget(peer.address())
                    .usePlaintext()
                    .proxyDetector(address -> null) // members connect directly, whatever the JVM's web proxy is
                    .disableRetry() // no message may arrive twice
                    .executor(events)
                    .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                    .keepAliveTime(KEEP_ALIVE_SECONDS, SECONDS)
                    .build();
        } catch (IllegalArgumentException e) {
            LOG.warn("{} cannot connect to {}: {}", self, peer, e.toString());
            return;
        }
        channels.put(peer, channel);
        var call = channel.newCall(EXCHANGE, CallOptions.DEFAULT.withOnReadyThreshold(MAX_QUEUED_BYTES));
        Stream stream = new Stream(peer.id(), call::isReady, call::sendMessage);
        Metadata headers = new Metadata();
        headers.put(FROM, self);
        headers.put(TO, peer.id().value());
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata accepted) {
                        outgoing.put(peer.id(), stream);
                    }

                    @Override
                    public void onMessage(Bytes frame) {
                        var _ = deliver(peer.id(), frame);
                        call.request(1);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        LOG.debug("{} has no stream to {}: {}", self, peer, status);
                        channel.shutdownNow();
                        channels.remove(peer);
                        ended(outgoing, stream);
                        String theirs = trailers.get(CLUSTER);
                        if (theirs != null && !isClosed) {
                            receiver.metAtItsAddress(peer.id(), new ClusterId(UUID.fromString(theirs)));
                        }
                    }
                },
                headers);
        call.request(MAX_UNDELIVERED);
    }

    private ServerCall.Listener<Bytes> accept(ServerCall<Bytes, Bytes> call, Metadata headers) {
        String from = headers.get(FROM);
        if (from == null || !self.equals(headers.get(TO))) { // the caller may have an outdated address
            call.close(Status.FAILED_PRECONDITION.withDescription("this is " + self), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        Stream stream = new Stream(NodeId.of(from), call::isReady, call::sendMessage);
        call.setOnReadyThreshold(MAX_QUEUED_BYTES);
        call.sendHeaders(new Metadata());
        call.request(MAX_UNDELIVERED);
        incoming.put(stream.peer, stream);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Bytes frame) {
                if (deliver(stream.peer, frame)) {
                    call.request(1);
                } else { // tells the caller which cluster has this address
                    Metadata trailers = new Metadata();
                    trailers.put(CLUSTER, cluster.toString());
                    stream.end(() -> call.close(Status.FAILED_PRECONDITION, trailers));
                    ended(incoming, stream);
                }
            }

            @Override
            public void onCancel() {
                ended(incoming, stream);
            }
        };
    }

    /** Returns false if the message is of another cluster. */
    private boolean deliver(NodeId from, Bytes frame) {
        try {
            // Empty for a kind of message that only a newer release knows.
            Envelope envelope = MessageCodec.decode(frame, unknownKind -> {}).orElse(null);
            if (envelope == null || isClosed) {
                return true;
            }
            ClusterId theirs = envelope.cluster();
            if (!theirs.equals(cluster) && !theirs.equals(ClusterId.NONE) && !cluster.equals(ClusterId.NONE)) {
                receiver.met(from, theirs);
                return false;
            }
            receiver.receive(from, envelope);
        } catch (MalformedMessageException e) {
            LOG.warn("{} drops a message of {}", self, from, e);
        }
        return true;
    }

    private void ended(Map<NodeId, Stream> streams, Stream stream) {
        if (streams.remove(stream.peer, stream) && !isClosed) {
            receiver.disconnected(stream.peer);
        }
    }

    /** The sending side of a call, for any thread. */
    private final class Stream {
        final NodeId peer;
        private final BooleanSupplier isReady;
        private final Consumer<Bytes> call;
        private boolean isCongested;
        private boolean hasEnded;

        Stream(NodeId peer, BooleanSupplier isReady, Consumer<Bytes> call) {
            this.peer = peer;
            this.isReady = isReady;
            this.call = call;
        }

        /** Queues a message, or drops it if the queue is full. */
        synchronized void offer(Bytes frame) {
            if (hasEnded) {
                return;
            }
            boolean wasCongested = isCongested;
            isCongested = !isReady.getAsBoolean();
            if (!isCongested) {
                call.accept(frame);
            } else if (!wasCongested) {
                events.execute(() -> receiver.congested(peer));
            }
        }

        synchronized void end(Runnable close) {
            if (!hasEnded) {
                hasEnded = true;
                close.run();
            }
        }
    }

    /** The messages are already encoded, so the service needs no generated code. */
    private static final class Frames implements MethodDescriptor.Marshaller<Bytes> {
        @Override
        public InputStream stream(Bytes frame) {
            return frame.asInputStream();
        }

        @Override
        public Bytes parse(InputStream source) {
            try {
                return Bytes.wrap(source.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
