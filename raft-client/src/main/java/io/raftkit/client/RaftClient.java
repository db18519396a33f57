package io.raftkit.client;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.client.Frame.Kind;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.TransportException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Access to a cluster from a process that hosts no node. Each server must have a {@link ClientPort}.
 *
 * <pre>{@code
 * RaftClient client = RaftClient.connect("n1=host1:7100", "n2=host2:7100", "n3=host3:7100");
 * Session session = Session.open(client).get();
 * Bytes result = session.propose(command).get();
 * Bytes answer = client.query(query, Consistency.LINEARIZABLE).get();
 * }</pre>
 *
 * <p>The client connects when it is first used, follows the leader, and switches to another server when one fails. The
 * client needs only some of the servers, because each forwards commands to the leader. All methods may be called from
 * any thread.
 *
 * <p>Futures complete on the client's only thread: a dependent stage must not wait for another request of this client.
 */
public final class RaftClient implements RaftAccess, AutoCloseable {
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(10);
    private static final Duration LONGEST_DELAY = Duration.ofMillis(500);
    private static final long FOREVER = Long.MAX_VALUE / 2;

    private final Servers servers;
    private final ClientOptions options;

    /** Written on the event loop. */
    private volatile long lastIndex;

    private RaftClient(ClientOptions options, List<Endpoint> servers) {
        this.servers = new Servers(options, servers);
        this.options = options;
    }

    /**
     * Connects without TLS to servers on this host, for instance {@code n1=:7100}.
     *
     * @param servers the id of each node, and the address of its {@link ClientPort}
     */
    public static RaftClient connect(String... servers) {
        return connect(
                ClientOptions.DEFAULTS, Stream.of(servers).map(Endpoint::parse).toList());
    }

    /**
     * Connects to a cluster. Names are looked up at each attempt to connect.
     *
     * @param servers the id of each node, and the address of its {@link ClientPort}
     * @throws IllegalArgumentException if there is no server
     */
    public static RaftClient connect(ClientOptions options, List<Endpoint> servers) {
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("a client needs at least one server");
        }
        return new RaftClient(options, servers);
    }

    /**
     * Queries the state machine. Any server can answer; the client asks the leader if it knows it. The future fails
     * with the last {@link RaftException} if no attempt succeeds within {@code requestTimeout}.
     */
    @Override
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        return ask(new Frame(Kind.READ, 0, 0, consistency.toString(), query), RaftClient::applied);
    }

    private static Applied applied(Frame reply) {
        return new Applied(reply.value(), reply.body());
    }

    /** Asks any server, or the leader if the client knows it. */
    <T> CompletableFuture<T> ask(Frame request, Function<Frame, T> result) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        send(new Question<>(request, deadline(), 1, result, answer));
        return answer;
    }

    /** Sends a request to one server, without retries. */
    <T> CompletableFuture<T> ask(NodeId server, Frame request, Function<Frame, T> result) {
        return send(new Attempt<>(request, servers.get(server), result));
    }

    private long deadline() {
        return servers.nanoTime() + options.requestTimeout().toNanos();
    }

    /**
     * The highest index in any answer to this client. With {@code Consistency.atLeast} and this index, no server
     * returns an older state than before, and none needs to contact the leader.
     */
    public long lastIndex() {
        return lastIndex;
    }

    /**
     * Waits for events without a timeout. If a server no longer has them, the client asks the others before it fails.
     */
    @Override
    public CompletableFuture<List<Published>> events(long index) {
        Events answer = new Events();
        send(new Follow(index, answer, 1));
        var unused = answer.whenComplete((events, failure) -> {
            if (answer.isCancelled()) {
                servers.schedule(Duration.ZERO, answer::cancelCall);
            }
        });
        return answer;
    }

    @Override
    public SessionLink sessions() {
        return new Link();
    }

    /** Reports the status of servers, and changes the members and the leader. */
    public RemoteAdministration administration() {
        return new RemoteAdministration(this);
    }

    private void send(Retried call) {
        if (servers.isClosed()) {
            call.fail(Servers.stopped());
        } else if (servers.reserve(call)) {
            call.server = servers.preferred();
            call.server.add(call);
        } else {
            call.fail(overloaded());
        }
    }

    /** Sends a call after a delay. If the client is closed first, the call fails. */
    private void sendLater(Retried call, Duration delay) {
        Runnable stop = () -> call.fail(Servers.stopped());
        servers.onClose(stop);
        servers.schedule(delay, () -> {
            servers.forget(stop);
            send(call);
        });
    }

    /** A random delay between half and all of {@code nanos}, so that clients do not retry at the same time. */
    private static Duration withJitter(long nanos) {
        return Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos + 1));
    }

    private OverloadedException overloaded() {
        return new OverloadedException("pending requests reached maxPendingBytes (" + options.maxPendingBytes() + ")");
    }

    private void saw(long index) {
        if (index > lastIndex) {
            lastIndex = index;
        }
    }

    /** A call that is sent again, perhaps to another server, until it succeeds or times out. */
    private abstract class Retried extends Call {
        final int attempt;
        ServerConnection server = servers.preferred();

        Retried(Frame request, long deadline, int attempt) {
            super(request, deadline);
            this.attempt = attempt;
        }

        abstract Retried again();

        abstract void succeed(Frame reply);

        abstract void fail(RaftException failure);

        @Override
        final void answered(Frame reply) {
            servers.release(this);
            succeed(reply);
        }

        @Override
        void failed(RaftException failure) {
            servers.release(this);
            servers.failed(server, failure);
            Duration delay = delay();
            if (!mayRepeat(failure) || servers.nanoTime() + delay.toNanos() - deadline >= 0) {
                fail(failure);
            } else {
                sendLater(again(), delay);
            }
        }

        private boolean mayRepeat(RaftException failure) {
            boolean hadNoEffect = !isSent || failure instanceof NotLeaderException;
            return failure.retry() != RaftException.Retry.NEVER
                    && (hadNoEffect || !request.kind().hasEffect());
        }

        /** Doubles with each attempt. */
        private Duration delay() {
            long longest = Math.min(LONGEST_DELAY.toNanos(), SHORTEST_DELAY.toNanos() << Math.min(attempt, 10));
            return withJitter(longest);
        }
    }

    /** A request that any server can answer. */
    private final class Question<T> extends Retried {
        private final Function<Frame, T> result;
        private final CompletableFuture<T> answer;

        Question(Frame request, long deadline, int attempt, Function<Frame, T> result, CompletableFuture<T> answer) {
            super(request, deadline, attempt);
            this.result = result;
            this.answer = answer;
        }

        @Override
        Retried again() {
            return new Question<>(request, deadline, attempt + 1, result, answer);
        }

        @Override
        void succeed(Frame reply) {
            saw(reply.value());
            complete(answer, result, reply);
        }

        @Override
        void fail(RaftException failure) {
            answer.completeExceptionally(failure);
        }
    }

    private static <T> void complete(CompletableFuture<T> answer, Function<Frame, T> result, Frame reply) {
        try {
            answer.complete(result.apply(reply));
        } catch (IllegalArgumentException e) {
            answer.completeExceptionally(new TransportException("the answer of the server cannot be read", e));
        }
    }

    /** The future of the next events, with the state that its attempts share. */
    private static final class Events extends CompletableFuture<List<Published>> {
        /** The servers that no longer have the events, or were unreachable after one reported that. */
        final Set<ServerConnection> tried = new HashSet<>();

        private volatile @Nullable Follow present;

        void cancelCall() {
            Follow call = present;
            if (call != null) {
                call.server.cancel(call);
            }
        }
    }

    private final class Follow extends Retried {
        private final Events answer;
        private final Set<ServerConnection> tried;

        Follow(long index, Events answer, int attempt) {
            super(new Frame(Kind.EVENTS, 0, index, "", Bytes.EMPTY), servers.nanoTime() + FOREVER, attempt);
            this.answer = answer;
            this.tried = answer.tried;
            answer.present = this;
        }

        @Override
        Retried again() {
            return new Follow(request.value(), answer, attempt + 1);
        }

        @Override
        boolean isCancelled() {
            return answer.isCancelled();
        }

        @Override
        void succeed(Frame reply) {
            List<Published> events = Frame.decodePublished(reply.body());
            saw(events.get(events.size() - 1).index());
            answer.complete(events);
        }

        @Override
        void failed(RaftException failure) {
            boolean isDropped = failure instanceof EventsDroppedException;
            if (isDropped || !tried.isEmpty()) {
                tried.add(server);
            }
            if (answer.isDone()) {
                servers.release(this);
            } else if (isDropped && tried.size() < servers.size()) {
                servers.release(this);
                servers.avoid(server);
                send(again());
            } else {
                super.failed(failure);
            }
        }

        @Override
        void fail(RaftException failure) {
            answer.completeExceptionally(failure);
        }
    }

    /** A request that is sent once. Retries are up to the caller. */
    private class Attempt<T> extends Call {
        final ServerConnection server;
        private final Function<Frame, T> result;
        private final CompletableFuture<T> answer = new CompletableFuture<>();

        Attempt(Frame request, ServerConnection server, Function<Frame, T> result) {
            super(request, deadline());
            this.server = server;
            this.result = result;
        }

        @Override
        void answered(Frame reply) {
            servers.release(this);
            saw(reply.value());
            complete(answer, result, reply);
        }

        @Override
        void failed(RaftException failure) {
            servers.release(this);
            servers.failed(server, failure);
            answer.completeExceptionally(failure);
        }
    }

    private <T> CompletableFuture<T> send(Attempt<T> attempt) {
        if (servers.isClosed()) {
            return CompletableFuture.failedFuture(Servers.stopped());
        } else if (!servers.reserve(attempt)) {
            return CompletableFuture.failedFuture(overloaded());
        }
        attempt.server.add(attempt);
        return attempt.answer;
    }

    private final class Link implements SessionLink {
        @Override
        public CompletableFuture<Applied> applyRequest(Bytes request) {
            return send(new Attempt<>(Frame.request(Kind.COMMAND, request), servers.preferred(), RaftClient::applied));
        }

        @Override
        public CompletableFuture<Applied> applyRequest(Bytes request, ClusterId only) {
            Frame command = Frame.request(Kind.COMMAND, request);
            return send(new Attempt<>(command, servers.preferred(), RaftClient::applied) {
                @Override
                boolean isCancelled() {
                    return !servers.cluster().equals(only);
                }
            });
        }

        @Override
        public ClusterId cluster() {
            return servers.cluster();
        }

        /** The server checks it as well. A command that never fits would block its session. */
        @Override
        public void check(Bytes command) {
            if (command.length() > options.maxPendingBytes() / 2) {
                throw new IllegalArgumentException("the command has " + command.length()
                        + " bytes, more than half of maxPendingBytes, " + options.maxPendingBytes());
            }
        }

        @Override
        public long maxPendingBytes() {
            return options.maxPendingBytes();
        }

        @Override
        public Duration requestTimeout() {
            return options.requestTimeout();
        }

        @Override
        public boolean isRemoved() {
            return false;
        }

        @Override
        public long nanoTime() {
            return servers.nanoTime();
        }

        @Override
        public ClockReading clocks() {
            return new ClockReading(nanoTime(), System.currentTimeMillis());
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            servers.schedule(delay, task);
        }

        @Override
        public void scheduleRetry(Duration delay, Runnable task) {
            servers.schedule(withJitter(delay.toNanos()), task);
        }

        @Override
        public void onClose(Runnable action) {
            servers.onClose(action);
        }

        @Override
        public void forget(Runnable action) {
            servers.forget(action);
        }
    }

    /** Ends all sessions and requests of this client, whose futures fail. */
    @Override
    public void close() {
        servers.close();
    }
}
