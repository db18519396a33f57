package io.raftkit.client.port;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.admin.HostOperations;
import io.raftkit.client.admin.OtherHosts;
import io.raftkit.client.call.Calls;
import io.raftkit.client.call.ClientSettings;
import io.raftkit.client.call.ClientSettings.Callbacks;
import io.raftkit.client.call.Connections;
import io.raftkit.client.call.PortHosts;
import io.raftkit.client.call.SingleCall;
import io.raftkit.client.jobs.Hosts;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.client.protocol.HostReports;
import io.raftkit.client.protocol.Limits;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.TlsOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks other hosts at their client ports, with the certificate of this port and the token of an administrator. Requests
 * within a few seconds of each other share connections; afterwards, no thread and no token is kept.
 */
final class PeerPorts implements Function<String, OtherHosts>, AutoCloseable {
    /** The request timeout, and also how long a set of connections is reused for new requests. */
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /**
     * Limits the distinct tokens in use, because each needs its own connections. If monitoring needs no token, callers
     * could otherwise make the server forward any number of made-up tokens.
     */
    static final int MAX_TOKENS = 16;

    private final NodeId self;
    private final @Nullable TlsOptions tls;
    private final boolean isPlainTextAllowed;
    private final Supplier<Map<NodeId, Endpoint>> ports;

    // Guarded by this object.
    private final Map<Key, Connections> fresh = new HashMap<>();
    private final Set<Connections> open = new HashSet<>();

    /** The connections in use, with one element per unanswered forwarded request. */
    private final List<Connections> busy = new ArrayList<>();

    private boolean isClosed;

    private record Key(String token, Map<NodeId, Endpoint> ports) {}

    PeerPorts(
            NodeId self, @Nullable TlsOptions tls, boolean isPlainTextAllowed, Supplier<Map<NodeId, Endpoint>> ports) {
        this.self = self;
        this.tls = tls;
        this.isPlainTextAllowed = isPlainTextAllowed;
        this.ports = ports;
    }

    @Override
    public OtherHosts apply(String token) {
        Map<NodeId, Endpoint> others = new TreeMap<>(ports.get());
        others.remove(self);
        return new OtherHosts() {
            @Override
            public Set<NodeId> known() {
                return others.keySet();
            }

            @Override
            public CompletableFuture<List<NodeId>> members(NodeId host, GroupId group) {
                return others.containsKey(host) ? ask(new Key(token, others), host, group) : NONE.members(host, group);
            }

            @Override
            public <T> CompletableFuture<T> relay(Function<Hosts, CompletableFuture<T>> request) {
                Connections used = acquire(new Key(token, ports.get()));
                return CompletableFuture.completedFuture(new PortHosts(used.calls(Frame.HOST)))
                        .thenCompose(request)
                        .whenComplete((answer, failure) -> release(used));
            }
        };
    }

    /** Asks a host for a group's members. The reply lists only that group. */
    private CompletableFuture<List<NodeId>> ask(Key key, NodeId host, GroupId group) {
        Calls calls = connections(key).calls(Frame.HOST);
        Frame request = new Frame(Kind.GROUPS, 0, 0, group.value(), Bytes.EMPTY);
        return new SingleCall<>(calls, request, calls.servers().get(host), reply -> HostReports.decode(reply.body()))
                .send()
                .thenApply(report -> report.replicas().stream()
                        .findAny()
                        .orElseThrow(() -> HostOperations.noGroup(host, group))
                        .members());
    }

    private synchronized Connections connections(Key key) {
        if (isClosed) {
            throw FailureCode.UNAVAILABLE.failure(self + " is stopping");
        }
        return fresh.computeIfAbsent(key, this::connect);
    }

    private Connections connect(Key key) {
        ClientSettings settings = new ClientSettings(
                self, tls, isPlainTextAllowed, key::token, LIMIT, Limits.MAX_FRAME_BYTES, Callbacks.SHARED_THREADS);
        Connections created = new Connections(settings, List.copyOf(key.ports().values()));
        open.add(created);
        created.scheduleOnTimer(LIMIT, () -> retire(key, created));
        return created;
    }

    private synchronized void retire(Key key, Connections old) {
        fresh.remove(key);
        closeWhenIdle(old);
    }

    private void closeWhenIdle(Connections old) {
        old.scheduleOnTimer(LIMIT, () -> {
            if (isBusy(old)) {
                closeWhenIdle(old);
            } else {
                old.close();
                forget(old);
            }
        });
    }

    private synchronized Connections acquire(Key key) {
        if (key.ports().isEmpty()) {
            throw FailureCode.NO_ADDRESS.failure(self + " does not know the client port of any host");
        }
        if (fresh.size() >= MAX_TOKENS && !fresh.containsKey(key)) {
            throw FailureCode.UNAVAILABLE.failure(
                    self + " is forwarding requests with too many tokens: try again later");
        }
        Connections used = connections(key);
        busy.add(used);
        return used;
    }

    private synchronized void release(Connections used) {
        busy.remove(used);
    }

    private synchronized boolean isBusy(Connections used) {
        return busy.contains(used);
    }

    private synchronized void forget(Connections closed) {
        open.remove(closed);
    }

    @Override
    public void close() {
        List<Connections> all;
        synchronized (this) {
            isClosed = true;
            all = List.copyOf(open);
        }
        all.forEach(Connections::close);
    }
}
