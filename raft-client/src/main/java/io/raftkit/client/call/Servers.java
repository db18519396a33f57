package io.raftkit.client.call;

import io.raftkit.client.protocol.Frame;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.wire.TransportLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The servers that a client knows for one group, and the cluster that they form. */
public final class Servers {
    static final String CLOSED = "the client is closed";

    private final Connections client;
    private final String group;
    private final Bytes prefix;
    private final ServerList list;
    private final Router router;
    private final HighestIndex index;
    private final Calls calls;
    private final Set<Runnable> onClose = ConcurrentHashMap.newKeySet();
    private final ClusterChoice choice = new ClusterChoice(this);

    /** The calls that the event loop has not taken yet. Guarded by itself. */
    private final List<Call> outbox = new ArrayList<>();

    /** Why the group was closed; null while it is open. */
    private final AtomicReference<@Nullable String> end = new AtomicReference<>();

    /** {@code group} is the name of a group, or {@link Frame#HOST}. */
    Servers(Connections client, String group, HighestIndex index) {
        this.index = index;
        this.client = client;
        this.group = group;
        this.prefix = Frame.prefix(group);
        this.list =
                new ServerList(client.addresses(), (server, isListed) -> new GroupAttachment(server, isListed, this));
        this.router = new Router(this, list);
        this.calls = new Calls(this);
    }

    Calls calls() {
        return calls;
    }

    HighestIndex index() {
        return index;
    }

    public Connections client() {
        return client;
    }

    String group() {
        return group;
    }

    /** The bytes that name the group in a frame. */
    Bytes prefix() {
        return prefix;
    }

    /**
     * Whether the client has neither a timer nor traffic for this group while no answer is due. Only the group
     * {@code default} may be served by standalone nodes, which the client has to watch itself.
     */
    boolean isQuietWhenIdle() {
        return !group.equals(GroupId.DEFAULT.value());
    }

    ClientSettings options() {
        return client.options();
    }

    TransportLog log() {
        return client.log();
    }

    public ServerList list() {
        return list;
    }

    Router router() {
        return router;
    }

    /** The id of the server that currently gets the calls, followed by the ids of the other members. */
    List<NodeId> ids() {
        return Stream.concat(Stream.of(router.present()), list.members().stream())
                .map(each -> each.server().id())
                .filter(id -> !id.equals(Balancer.ANY))
                .distinct()
                .toList();
    }

    /** See {@link ServerList#get}. */
    public GroupAttachment get(NodeId id) {
        if (!group.equals(Frame.HOST)) {
            list.expect(id);
        }
        return list.get(id);
    }

    /** Sends a call that {@link Calls#admit} has accepted. May be called from any thread. */
    void send(Call call) {
        synchronized (outbox) {
            outbox.add(call);
            if (outbox.size() > 1) {
                return;
            }
        }
        client.executeWithBatch(this::takeOutbox);
    }

    private void takeOutbox() {
        List<Call> batch;
        synchronized (outbox) {
            batch = new ArrayList<>(outbox);
            outbox.clear();
        }
        if (!batch.isEmpty()) {
            router.take(batch);
        }
    }

    /** The cluster that the client belongs to; {@code NONE} until it has been connected. */
    ClusterId cluster() {
        return choice.chosen();
    }

    ClusterChoice choice() {
        return choice;
    }

    /** See {@link Connections#schedule}. */
    public void schedule(Duration delay, Runnable task) {
        client.schedule(delay, task);
    }

    /** See {@link Connections#scheduleOnTimer}. */
    void scheduleOnTimer(Duration delay, Runnable task) {
        client.scheduleOnTimer(delay, task);
    }

    /** See {@link Connections#executeApart}. */
    void executeApart(Runnable task) {
        client.executeApart(task);
    }

    /** Whether the current thread delivers answers or timeouts, so that blocking on the client would deadlock. */
    boolean isOwnThread() {
        return client.isOwnThread();
    }

    public long nanoTime() {
        return System.nanoTime();
    }

    boolean isClosed() {
        return end.get() != null;
    }

    public NodeStoppedException stopped() {
        return new NodeStoppedException(Objects.requireNonNullElse(end.get(), CLOSED));
    }

    /** Calls {@code action} when the group is closed, or at once if it was; perhaps several times. */
    public void onClose(Runnable action) {
        onClose.add(action);
        if (isClosed()) {
            action.run();
        }
    }

    /** Whether any {@link #onClose} action is registered, as for an open session or backup. */
    boolean hasDependents() {
        return !onClose.isEmpty();
    }

    /** Removes an action that was registered with {@link #onClose}. */
    public void forget(Runnable action) {
        onClose.remove(action);
    }

    /**
     * Handles a cluster that was replaced: closes the group, or the whole client if it uses only the group
     * {@code default}.
     */
    void closeAfterRecovery() {
        if (isQuietWhenIdle() || client.isShared()) {
            String reason = "the cluster of the group " + group + " has ended, because the group was recovered,"
                    + " restored or created again: call client.group again, and open new sessions";
            log().warn(reason + ". " + list.problems());
            close(reason);
        } else {
            log().warn("closing this client, because its cluster has ended, perhaps in a recovery: " + list.problems());
            client.close();
        }
    }

    /** Ends the sessions and calls of this group. */
    void close(String reason) {
        index.end();
        if (end.compareAndSet(null, reason)) {
            client.deliver(() -> onClose.forEach(Runnable::run));
            client.execute(() -> {
                takeOutbox();
                router.close();
            });
        }
    }
}
