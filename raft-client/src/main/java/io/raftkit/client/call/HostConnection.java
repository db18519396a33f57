package io.raftkit.client.call;

import io.raftkit.client.protocol.ClientHandshake.Remedy;
import io.raftkit.client.protocol.ClientHandshake.Welcome;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.client.protocol.MemberPorts;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.transport.netty.wire.ProtocolViolationException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to one address, which the {@link GroupAttachment}s of its groups share. At a host, each of them
 * attaches itself to its group. A standalone node has only the group {@code default}, whose attachment is the
 * connection itself. Used on the event loop.
 */
final class HostConnection {
    /** After a failure, the next attempt to connect waits for this time. */
    static final Duration PAUSE = Duration.ofMillis(100);

    private static final String DEFAULT = GroupId.DEFAULT.value();

    private final Endpoint server;
    private final Connections client;
    private final Map<String, GroupAttachment> attached = new HashMap<>();

    /** The groups that wait for the socket to become writable, in the order in which they will resume. */
    private final Set<GroupAttachment> blocked = new LinkedHashSet<>();

    private @Nullable ClientChannel channel;
    private CompletableFuture<String> token = CompletableFuture.completedFuture("");
    private long mayDialAt = System.nanoTime();
    private boolean isDialDue;

    /** Counts failed handshakes. Each moves on to the next IP address of a name, since another server may have one. */
    private int turn;

    /** The last request number. Shared by all groups, so that a late reply to an earlier attachment matches no call. */
    private long lastNumber;

    private long arrivals;
    private boolean isLate;

    HostConnection(Endpoint server, Connections client) {
        this.server = server;
        this.client = client;
    }

    Endpoint server() {
        return server;
    }

    /** The server's answer to the handshake; null unless the connection is open. */
    @Nullable
    Welcome welcome() {
        return channel == null ? null : channel.welcome();
    }

    boolean isOpen() {
        return welcome() != null;
    }

    /** Whether the connection is open, and its frames name their group. */
    boolean hasGroups() {
        Welcome welcome = welcome();
        return welcome != null && welcome.hasGroups();
    }

    boolean isLoopback() {
        return channel != null && channel.isLoopback();
    }

    long nextNumber() {
        return ++lastNumber;
    }

    /** Changes whenever bytes arrive. */
    long arrivals() {
        return arrivals;
    }

    void heard() {
        arrivals++;
        isLate = false;
    }

    /** Whether the connection has failed or a wait for it has timed out, and no byte has arrived since. */
    boolean isLate() {
        return isLate;
    }

    void markLate() {
        isLate = true;
    }

    /** Connects unless a connection exists. Attempts are rate-limited, however many groups ask. */
    void dial() {
        long wait = mayDialAt - System.nanoTime();
        if (channel != null || isDialDue || client.isClosed()) {
            return;
        }
        if (wait > 0) {
            isDialDue = true;
            client.schedule(Duration.ofNanos(wait), () -> {
                isDialDue = false;
                dial();
            });
            return;
        }
        if (client.balancer().serves(server)) {
            client.balancer().find(server);
        } else {
            dialAt(server);
        }
    }

    void dialAt(Endpoint address) {
        token = client.tokenAfter(token);
        channel = new ClientChannel(this, address, turn, client);
        channel.open(token);
    }

    /**
     * Whether to adopt a connection that the {@link Balancer} has opened to this server. That requires that no
     * connection is open yet, and that the server is a host or a group is waiting to attach.
     */
    boolean canUse(ClientChannel made) {
        Welcome welcome = made.welcome();
        return welcome != null && !isOpen() && (welcome.hasGroups() || !attached.isEmpty());
    }

    void adopt(ClientChannel made) {
        if (channel != null) {
            channel.discard();
        }
        channel = made;
        made.belongTo(this);
        opened();
    }

    /** Starts attaching a group. Never calls back into that group synchronously. */
    void attach(GroupAttachment group) {
        GroupAttachment earlier = attached.put(group.group(), group);
        if (earlier != null) {
            earlier.ended(Remedy.ANOTHER_SERVER, Servers.CLOSED);
        }
        if (hasGroups()) {
            greet(group);
        } else if (isOpen()) {
            client.schedule(Duration.ZERO, () -> {
                if (isOpen() && isAttached(group) && !group.isGreeted()) {
                    greet(group);
                }
            });
        } else {
            dial();
        }
    }

    private boolean isAttached(GroupAttachment group) {
        return group.equals(attached.get(group.group()));
    }

    private void greet(GroupAttachment group) {
        long number = nextNumber();
        group.greeted(number);
        Welcome welcome = Objects.requireNonNull(welcome());
        if (welcome.hasGroups()) {
            write(group, List.of(new Frame(Kind.ATTACH, number, 0, "", Bytes.EMPTY)));
        } else if (group.group().equals(DEFAULT)) {
            group.opened(welcome.cluster());
        } else {
            drop(group, Remedy.NO_GROUP, "it is a lone node, not a host of groups");
        }
    }

    /** Ends the attachment of a group. At a standalone node, that ends the connection. */
    void detach(GroupAttachment group, Remedy remedy, String reason) {
        if (!isAttached(group)) {
            return;
        }
        if (hasGroups()) {
            release(group);
            group.ended(remedy, reason);
        } else if (channel != null && (attached.size() == 1 || group.isGreeted())) {
            channel.end(remedy, reason);
        } else {
            drop(group, remedy, reason);
        }
    }

    /** Ends the attachment of an idle group at a host, without notifying the group. */
    void release(GroupAttachment group) {
        write(group, List.of(new Frame(Kind.DETACH, 0, 0, "", Bytes.EMPTY)));
        attached.remove(group.group());
        blocked.remove(group);
    }

    /** Forgets a group that the server does not serve. */
    void drop(GroupAttachment group, Remedy remedy, String reason) {
        attached.remove(group.group());
        blocked.remove(group);
        group.ended(remedy, reason);
    }

    /** How many bytes a group may write now. If 0, the group is queued, and {@link #resume} lets it write later. */
    long room(GroupAttachment group) {
        long room = channel == null ? 0 : channel.room();
        if (room == 0) {
            blocked.add(group);
        }
        return room;
    }

    void write(GroupAttachment group, List<Frame> frames) {
        if (channel != null && !frames.isEmpty()) {
            channel.write(hasGroups() ? group.prefix() : Bytes.EMPTY, frames);
        }
    }

    /** Lets blocked groups write again, in turn. A group that fills the socket goes to the back of the queue. */
    void resume() {
        while (channel != null && channel.room() > 0 && !blocked.isEmpty()) {
            GroupAttachment next = blocked.iterator().next();
            blocked.remove(next);
            next.resume();
        }
    }

    /** The handshake has succeeded. */
    void opened() {
        client.balancer().connected(server);
        boolean isNeeded = hasGroups() || attached.containsKey(DEFAULT);
        for (GroupAttachment group : List.copyOf(attached.values())) {
            if (isOpen() && isAttached(group) && !group.isGreeted()) {
                greet(group);
            }
        }
        if (!isNeeded) {
            // A standalone node sends its leader and members right after the handshake. If the connection stayed open,
            // a later attachment would have missed them.
            close("it is a lone node, not a host of groups");
        } else if (isOpen()) {
            client.log().resolved(toString());
        }
    }

    void received(Bytes encoded) throws ProtocolViolationException {
        boolean hasGroups = hasGroups();
        String name = hasGroups ? Frame.groupOf(encoded) : DEFAULT;
        Frame frame = Frame.decode(hasGroups ? Frame.withoutGroup(encoded) : encoded);
        GroupAttachment group = attached.get(name);
        if (name.equals(Frame.HOST) && frame.kind() == Kind.SERVERS) {
            client.addresses().learnHosts(MemberPorts.decode(frame), server, isLoopback());
        } else if (group != null) {
            group.received(frame);
        }
    }

    void close(String reason) {
        if (channel != null) {
            channel.end(reason);
        }
    }

    /** Called when the connection has closed, or the attempt to connect has failed. */
    void ended(Remedy remedy, String reason) {
        boolean wasServing = hasGroups() || attached.values().stream().anyMatch(GroupAttachment::isOpen);
        boolean wasHost = hasGroups();
        boolean isUnreachable = channel != null && channel.isUnreachable();
        turn += channel != null && channel.lacksWelcome() ? 1 : 0;
        channel = null;
        isLate = true;
        mayDialAt = System.nanoTime() + PAUSE.toNanos();
        client.addresses().lost(server);
        if (!client.isClosed() && wasServing) {
            client.log().info(client.balancer().describe(server) + ": " + reason);
        } else if (!client.isClosed() && isUnreachable) {
            if (client.log().warnIfLasting(toString(), reason)) {
                client.log().info("waits for " + this + ": " + reason);
            }
        } else if (!client.isClosed()) {
            client.log().warnOnce(toString(), reason);
        }
        endAttachments(remedy, reason);
        if (wasHost) {
            client.hostLost();
        }
    }

    void endAttachments(Remedy remedy, String reason) {
        List<GroupAttachment> groups = List.copyOf(attached.values());
        attached.clear();
        blocked.clear();
        for (GroupAttachment group : groups) {
            // Only a standalone node refuses a handshake because of the cluster id, and it serves only the default
            // group. For any other group, that refusal just means that the server does not have the group.
            boolean isOfOther = remedy == Remedy.NEW_CLIENT && !group.group().equals(DEFAULT);
            group.ended(isOfOther ? Remedy.NO_GROUP : remedy, reason);
        }
    }

    @Override
    public String toString() {
        return client.balancer().describe(server)
                + (client.addresses().listed().contains(server) ? "" : " (learned from the cluster)");
    }
}
