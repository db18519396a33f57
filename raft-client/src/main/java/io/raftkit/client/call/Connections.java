package io.raftkit.client.call;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Limits;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.spi.CallbackThreads;
import io.raftkit.transport.netty.tls.ConnectionSecurity;
import io.raftkit.transport.netty.tls.PlainText;
import io.raftkit.transport.netty.wire.BackgroundResolver;
import io.raftkit.transport.netty.wire.NettyLibrary;
import io.raftkit.transport.netty.wire.TransportLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What all groups of a client share: its threads, its memory, and one connection to each address. */
public final class Connections {

    private static final int CLOSE_SECONDS = 5;

    private final ClientSettings options;
    private final TransportLog log;
    private final EventLoopGroup threads;
    private final EventLoop loop;
    private final ConnectionSecurity security;
    private final BackgroundResolver resolver;
    private final AddressBook addresses;
    private final AtomicLong pendingBytes = new AtomicLong();
    private final Balancer balancer;
    private final UsedGroups groups = new UsedGroups(this);

    /** Used on the event loop. */
    private final Map<Endpoint, HostConnection> hosts = new HashMap<>();

    /** For deadlines and sessions: unlike the event loop, it runs no callbacks of the application. */
    private final ScheduledExecutorService timer;

    private final CallbackThreads apart;
    private volatile @Nullable Thread timerThread;
    private volatile boolean isClosed;

    public Connections(ClientSettings options, List<Endpoint> servers) {
        String thread = "raftkit-" + options.name();
        this.options = options;
        this.log = new TransportLog(options.name().value());
        this.security = options.tls() == null
                ? new PlainText(options.isPlainTextAllowed())
                : options.tls().secure(options.name(), Limits.HANDSHAKE_TIMEOUT);
        this.threads = NettyLibrary.nioLoop(new DefaultThreadFactory(thread, true));
        this.loop = threads.next();
        this.resolver = new BackgroundResolver(new DefaultThreadFactory(thread + "-dns", true));
        this.timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread created = new Thread(task, thread + "-timer");
            created.setDaemon(true);
            timerThread = created;
            return created;
        });
        this.apart = new CallbackThreads(thread + "-callback");
        this.balancer = new Balancer(this, servers);
        this.addresses = new AddressBook(servers, balancer);
    }

    ClientSettings options() {
        return options;
    }

    TransportLog log() {
        return log;
    }

    EventLoop loop() {
        return loop;
    }

    ConnectionSecurity security() {
        return security;
    }

    BackgroundResolver resolver() {
        return resolver;
    }

    Balancer balancer() {
        return balancer;
    }

    /** Asks for the token, unless the last request is pending: a supplier that hangs gets no further threads. */
    CompletableFuture<String> tokenAfter(CompletableFuture<String> last) {
        return last.isDone() ? CompletableFuture.supplyAsync(options.token(), this::executeApart) : last;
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

    /** The calls of a group, or of {@link Frame#HOST}. A group whose cluster has ended begins anew. */
    public Calls calls(String group) {
        Calls calls = groups.open(group);
        if (isClosed) {
            calls.servers().close(Servers.CLOSED);
        }
        return calls;
    }

    /** Whether the client is used for more than one group. */
    boolean isShared() {
        return groups.hasNamed();
    }

    /** The cluster of the group {@code default}, which is the only one of a lone node. */
    ClusterId defaultCluster() {
        Calls calls = groups.get(GroupId.DEFAULT.value());
        return calls == null ? ClusterId.NONE : calls.servers().cluster();
    }

    /** The connection to an address. On the event loop. */
    HostConnection to(Endpoint server) {
        return hosts.computeIfAbsent(server, address -> new HostConnection(address, this));
    }

    /** Keeps an idle client connected to some host, so that it learns of new ones before all that it knows are gone. */
    void hostLost() {
        if (!isClosed && hosts.values().stream().noneMatch(HostConnection::isOpen)) {
            addresses.listed().forEach(server -> to(server).dial());
            addresses.learned().forEach(server -> to(server).dial());
        }
    }

    /** Runs a task on the event loop, unless the client is closed first. */
    public void schedule(Duration delay, Runnable task) {
        schedule(loop, delay, task);
    }

    /** Runs a task even while a callback blocks the event loop, unless the client is closed first. */
    void scheduleOnTimer(Duration delay, Runnable task) {
        schedule(timer, delay, task);
    }

    private void schedule(ScheduledExecutorService executor, Duration delay, Runnable task) {
        try {
            var unused =
                    executor.schedule(() -> log.guard(task), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The client is closed.
        }
    }

    /** Runs a task on the event loop after those before it, or on this thread if the loop has ended. */
    void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    /** Runs code of the application that may block. */
    void executeApart(Runnable task) {
        apart.execute(task);
    }

    /** Whether answers or deadlines depend on the current thread. */
    boolean isOwnThread() {
        return loop.inEventLoop() || Thread.currentThread().equals(timerThread);
    }

    boolean isClosed() {
        return isClosed;
    }

    public void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        groups.all().forEach(calls -> calls.servers().close(Servers.CLOSED));
        loop.execute(() -> List.copyOf(hosts.values()).forEach(host -> host.close(Servers.CLOSED)));
        var end = threads.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS);
        if (!loop.inEventLoop()) {
            end.awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        }
        stopTimer();
        apart.awaitEnd();
        resolver.close();
        security.close();
    }

    private void stopTimer() {
        timer.shutdownNow();
        Thread thread = timerThread;
        try {
            if (thread != null && !isOwnThread()) {
                TimeUnit.SECONDS.timedJoin(thread, CLOSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
