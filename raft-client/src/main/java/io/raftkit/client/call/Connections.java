package io.raftkit.client.call;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Limits;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.phrases.ByteOrderMarks;
import io.raftkit.spi.CallbackThreads;
import io.raftkit.transport.netty.tls.ConnectionSecurity;
import io.raftkit.transport.netty.tls.PlainText;
import io.raftkit.transport.netty.wire.Connector;
import io.raftkit.transport.netty.wire.TransportLog;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What all groups of a client share: its event loop, its budget for pending requests, and one connection to each
 * address.
 */
public final class Connections {
    /** The client stops reading while more than this many bytes of replies wait for their callbacks. */
    private static final long MAX_UNDELIVERED_BYTES = 4 << 20;

    private final ClientSettings options;
    private final TransportLog log;
    private final SharedLoop threads;
    private final EventLoop loop;
    private final ConnectionSecurity security;
    private final AddressBook addresses;
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicLong undeliveredBytes = new AtomicLong();
    private final Balancer balancer;
    private final UsedGroups groups = new UsedGroups(this);

    // Used on the event loop.
    private final Map<Endpoint, HostConnection> hosts = new HashMap<>();
    private final Set<Channel> channels = new HashSet<>();
    private final Set<Future<?>> scheduled = Collections.newSetFromMap(new IdentityHashMap<>(4));

    /** Completes futures, and so runs the callbacks of the application. */
    private final Lane answers;

    /**
     * The dedicated thread that runs the tasks of {@link #answers}; null if the {@link SharedLoop}'s threads run them.
     */
    private final @Nullable OwnThread ownThread;

    /** Runs deadline and session timers, which must keep working while a callback blocks. */
    private final Lane timer;

    private final CallbackThreads apart;
    private volatile boolean isClosed;

    public Connections(ClientSettings options, List<Endpoint> servers) {
        String thread = "raftkit-" + options.name();
        this.options = options;
        this.log = new TransportLog(options.name().value());
        this.security = options.tls() == null
                ? new PlainText(options.isPlainTextAllowed())
                : options.tls().secure(options.name(), Limits.HANDSHAKE_TIMEOUT);
        this.apart = new CallbackThreads(thread + "-callback");
        this.balancer = new Balancer(this, servers);
        this.addresses = new AddressBook(servers, balancer);
        OwnThread own = OwnThread.startFor(options.callbacks(), thread + "-answers");
        this.ownThread = own;
        this.threads = ClientThreads.OF_PROCESS.acquire();
        this.loop = threads.loop();
        this.answers = new Lane(own == null ? threads::submit : lane -> own.submit(lane, threads), log);
        this.timer = new Lane(threads::submit, log);
    }

    ClientSettings options() {
        return options;
    }

    TransportLog log() {
        return log;
    }

    ConnectionSecurity security() {
        return security;
    }

    Bootstrap bootstrap() {
        return threads.bootstrap();
    }

    /** Connects as {@link Connector#connect} does. Closing the client ends the attempt. On the event loop. */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    Future<Channel> connect(Bootstrap socket, InetSocketAddress target, int turn, ChannelHandler handler) {
        var attempt = threads.connector().connect(socket, security::dialling, target, turn, handler);
        scheduled.add(attempt);
        return attempt.addListener(scheduled::remove);
    }

    Balancer balancer() {
        return balancer;
    }

    /**
     * Calls the token supplier, unless the last call is pending, so that a hanging supplier ties up no more threads.
     */
    CompletableFuture<String> tokenAfter(CompletableFuture<String> last) {
        if (options.token() instanceof ClientSettings.FixedToken fixed) {
            return CompletableFuture.completedFuture(withoutPadding(fixed.get()));
        }
        return last.isDone()
                ? CompletableFuture.supplyAsync(
                        () -> withoutPadding(options.token().get()), this::executeApart)
                : last;
    }

    /** A token is often the content of a file. */
    private static String withoutPadding(String token) {
        return ByteOrderMarks.removedFrom(token).strip();
    }

    public UsedGroups groups() {
        return groups;
    }

    public AddressBook addresses() {
        return addresses;
    }

    /** The memory that the unanswered requests of all groups hold. */
    public AtomicLong pendingBytes() {
        return pendingBytes;
    }

    /**
     * The calls of a group, or of {@link Frame#HOST}. If the client has closed the group after a recovery, returns a
     * new object.
     */
    public Calls calls(String group) {
        Calls calls = groups.open(group);
        if (isClosed) {
            calls.servers().close(Servers.CLOSED);
        }
        return calls;
    }

    /** Whether the client has ever been used for a group other than {@code default}. */
    boolean isShared() {
        return groups.hasNamed();
    }

    /** The cluster of the group {@code default}, which is the only group of a standalone node. */
    ClusterId defaultCluster() {
        Calls calls = groups.get(GroupId.DEFAULT.value());
        return calls == null ? ClusterId.NONE : calls.servers().cluster();
    }

    /** The connection to an address. On the event loop. */
    HostConnection to(Endpoint server) {
        return hosts.computeIfAbsent(server, address -> new HostConnection(address, this));
    }

    /**
     * If no connection is open, dials all known addresses. Even an idle client does this, so that it discovers new
     * hosts before all hosts that it knows are retired.
     */
    void hostLost() {
        if (!isClosed && hosts.values().stream().noneMatch(HostConnection::isOpen)) {
            addresses.listed().forEach(server -> to(server).dial());
            addresses.learned().forEach(server -> to(server).dial());
        }
    }

    /** Registers a channel, so that it is closed when the client is. On the event loop. */
    void own(Channel channel) {
        channels.add(channel);
        var _ = channel.closeFuture().addListener(closed -> channels.remove(channel));
    }

    /** Runs a task on the event loop after a delay, unless the client is closed first. The task must not block. */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    public void schedule(Duration delay, Runnable task) {
        if (isClosed) {
            return;
        }
        if (loop.inEventLoop()) {
            var due = loop.schedule(() -> runIfOpen(task), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
            scheduled.add(due);
            var _ = due.addListener(scheduled::remove);
        } else {
            execute(() -> schedule(delay, task));
        }
    }

    /** Runs a task off the event loop, even while a callback blocks, unless the client is closed first. */
    public void scheduleOnTimer(Duration delay, Runnable task) {
        schedule(delay, () -> timer.add(() -> runIfOpen(task)));
    }

    private void runIfOpen(Runnable task) {
        if (!isClosed) {
            log.guard(task);
        }
    }

    /** Runs a task on the event loop after those before it, or on this thread if the loop has ended. */
    void execute(Runnable task) {
        threads.execute(task);
    }

    /** Like {@link #execute}, but in batches that alternate with reading answers. A later close may drop the task. */
    void executeWithBatch(Runnable task) {
        if (!isClosed) {
            threads.executeWithBatch(() -> log.guard(task));
        } else {
            execute(task);
        }
    }

    /**
     * Runs a task that completes futures. On the event loop, queues it in {@link #answers}; on any other thread, runs
     * it directly.
     */
    public void deliver(Runnable task) {
        if (loop.inEventLoop()) {
            answers.add(task);
        } else {
            task.run();
        }
    }

    /** Like {@link #deliver(Runnable)}, but counts the reply in {@link #undeliveredBytes()} until the task starts. */
    void deliver(Frame reply, Runnable task) {
        int bytes = reply.body().length();
        undeliveredBytes.addAndGet(bytes);
        deliver(() -> {
            undeliveredBytes.addAndGet(-bytes);
            task.run();
        });
    }

    /** The size of the replies that wait for callbacks. */
    public long undeliveredBytes() {
        return undeliveredBytes.get();
    }

    /** Whether so many replies wait for their callbacks that the client must stop reading from its sockets. */
    boolean isBehind() {
        return undeliveredBytes() > MAX_UNDELIVERED_BYTES;
    }

    /** Runs application code that may block, such as the token supplier, on a separate thread. */
    void executeApart(Runnable task) {
        apart.execute(() -> {
            answers.lendClassLoader();
            task.run();
        });
    }

    /**
     * Whether the current thread delivers this client's answers or timeouts, so that blocking on the client would
     * deadlock. Called before blocking. If the result is false and the thread runs the callbacks of other clients,
     * another thread takes over that work.
     */
    boolean isOwnThread() {
        boolean isOwn = answers.isCurrentThread() || timer.isCurrentThread() || loop.inEventLoop();
        if (!isOwn) {
            SharedLoop.beforeWaiting();
        }
        return isOwn;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Closes the client. Waits until pending futures have failed, unless called on one of the client's own threads. */
    public void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        groups.all().forEach(calls -> calls.servers().close(Servers.CLOSED));
        Promise<Boolean> wasLast = ImmediateEventExecutor.INSTANCE.newPromise();
        execute(() -> {
            log.guard(this::leaveLoop);
            answers.add(() -> wasLast.trySuccess(releaseThreads()));
        });
        if (!isOwnThread() && wasLast.awaitUninterruptibly(SharedLoop.CLOSE_SECONDS, TimeUnit.SECONDS)) {
            if (ownThread != null) {
                ownThread.awaitEnd();
            }
            if (wasLast.getNow()) {
                threads.awaitEnd();
            }
        }
        deliver(() -> {
            apart.awaitEnd();
            security.close();
        });
    }

    /** Returns whether this was the last client of its loop. */
    private boolean releaseThreads() {
        if (ownThread != null) {
            ownThread.shutDown();
        }
        return ClientThreads.OF_PROCESS.release(threads);
    }

    private void leaveLoop() {
        List.copyOf(hosts.values()).forEach(host -> host.close(Servers.CLOSED));
        List.copyOf(channels).forEach(channel -> {
            var _ = channel.close();
        });
        List.copyOf(scheduled).forEach(task -> task.cancel(false));
    }
}
