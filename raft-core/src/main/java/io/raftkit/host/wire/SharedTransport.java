package io.raftkit.host.wire;

import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.error.TransportException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.Transport;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transport of a host. Each group gets a {@linkplain #view view} of it, and all groups share its connections and
 * its raft loop. Thread-safe.
 *
 * <p>The connections belong to no cluster: their handshake carries the deployment's name in place of a group, and the
 * host's incarnation. Each view checks the cluster of its own messages.
 */
public final class SharedTransport implements AutoCloseable, RiskSource {
    private static final Log LOG = Log.of(SharedTransport.class);
    private static final int MAX_CALLERS = 1024;

    private final Transport transport;
    private final EventLoop raft;
    private final AddressBook addresses;
    private final OtherHosts hosts;
    private final Map<GroupId, GroupTransport> views = new ConcurrentHashMap<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    /**
     * The views that may have unprocessed messages. Only these are visited to add up the unprocessed bytes, so idle
     * groups cost nothing. Guarded by itself.
     */
    private final Set<GroupTransport> receiving = new LinkedHashSet<>();

    private volatile Transport.@Nullable Local local;
    private volatile @Nullable Throwable failure;
    private volatile long startedAt;

    /** The servers that are connected to this one, if the transport reports that. */
    private final Set<NodeId> callers = ConcurrentHashMap.newKeySet();

    /** Receives host-level messages and events. Called on any thread; must not block. */
    public interface Listener {
        /** A message of another host has arrived. */
        default void received(NodeId from, HostMessage message) {}

        /** A message has arrived for a group that does not run here. */
        default void dropped(NodeId from, GroupId group, Message message) {}

        /** See {@link Transport.Receiver#disconnected}. Called before the groups learn of it. */
        default void disconnected(NodeId peer) {}

        /** The transport cannot work any more. All groups fail with this cause. */
        default void failed(Throwable cause) {}
    }

    /**
     * Wraps a transport that was not started, and owns it from now on.
     *
     * @param raft the raft loop of all groups: the transport's own, if it has one
     */
    public SharedTransport(Transport transport, EventLoop raft) {
        this.transport = transport;
        this.raft = raft;
        this.addresses = new AddressBook(transport);
        this.hosts = new OtherHosts(transport, raft);
    }

    /**
     * Listens for connections. Must return before a view is started.
     *
     * @param host the deployment's name, and the address and incarnation of the host
     * @throws TransportException if the transport cannot start
     */
    public void start(Transport.Local host) {
        local = host;
        transport.start(host, new Dispatcher());
        startedAt = raft.nanoTime();
        addresses.start(host.self());
    }

    /**
     * Creates the transport that a group's node uses from its start until it closes. Closing it leaves the connections
     * open.
     */
    public Transport view(GroupId group) {
        return new GroupTransport(group, this);
    }

    /** The raft loop of all groups. */
    public EventLoop raft() {
        return raft;
    }

    /** Adds a listener for the life of this transport. */
    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /**
     * Sends a message that belongs to no group, best effort. If the server is not {@linkplain #isHost known as a host},
     * the message is dropped and the server is asked whether it is one.
     *
     * @return false if the message was dropped for that reason
     */
    public boolean send(NodeId to, HostMessage message) {
        return hosts.send(to, OtherHosts.envelope(message));
    }

    /** Registers the address of a server that may not belong to any local group. Returns a task that unregisters it. */
    public Runnable reach(Endpoint server) {
        AddressBook.Names names = new AddressBook.Names(List.of(), List.of(server), List.of());
        addresses.replace(AddressBook.Names.NONE, names);
        return () -> addresses.replace(names, AddressBook.Names.NONE);
    }

    /** Whether a server has shown that it is a host, since its last connection was lost. Standalone nodes never do. */
    public boolean isHost(NodeId peer) {
        return hosts.contains(peer);
    }

    /** The other servers that are members of at least one running group. The returned set is immutable. */
    public Set<NodeId> peers() {
        return addresses.members();
    }

    @Override
    public List<Risk> risks() {
        return RiskSource.of(transport);
    }

    /** Closes the transport, and with it its loop. Close the groups first. */
    @Override
    public void close() {
        transport.close();
    }

    Transport transport() {
        return transport;
    }

    /**
     * The part of {@link Transport#redialTime} that has not elapsed yet. It counts from the start of this transport and
     * not from that of a group, because peers connect once per host.
     */
    Optional<Duration> redialTime() {
        return transport
                .redialTime()
                .map(whole -> Duration.ofNanos(Math.max(0, whole.toNanos() - (raft.nanoTime() - startedAt))));
    }

    AddressBook addresses() {
        return addresses;
    }

    OtherHosts hosts() {
        return hosts;
    }

    /** Registers a group's transport, which receives that group's messages from now on. */
    void attach(GroupTransport view, Transport.Local replica) {
        Transport.Local host = local;
        if (host == null) {
            throw new IllegalStateException("the host's transport was not started");
        }
        NodeId self = host.self().id();
        if (!replica.group().equals(view.group()) || !replica.self().id().equals(self)) {
            throw new TransportException("this is the transport of " + self + " in group " + view.group() + ", not of "
                    + replica.self().id() + " in group " + replica.group());
        }
        if (views.putIfAbsent(view.group(), view) != null) {
            throw new TransportException("group " + view.group() + " is already running on " + self);
        }
        Throwable cause = failure;
        if (cause != null) {
            views.remove(view.group(), view);
            throw new TransportException("the transport of " + self + " has failed: " + cause.getMessage(), cause);
        }
        callers.forEach(view::called);
    }

    void detach(GroupTransport view) {
        views.remove(view.group(), view);
        synchronized (receiving) {
            receiving.remove(view);
        }
    }

    /** Includes a group in the host's sum of unprocessed message bytes, until the group has no such bytes. */
    void count(GroupTransport view) {
        synchronized (receiving) {
            receiving.add(view);
        }
    }

    private void report(Consumer<Listener> event) {
        for (Listener listener : listeners) {
            try {
                event.accept(listener);
            } catch (RuntimeException e) { // the connection of all groups must stay open
                LOG.error("a listener of the host's transport threw an exception", e);
            }
        }
    }

    /** Passes each message and event to the groups that it concerns. */
    private final class Dispatcher implements Transport.Receiver {
        @Override
        public void receive(NodeId from, Envelope envelope) {
            if (hosts.received(from, envelope)) {
                return;
            }
            if (envelope.message() instanceof HostMessage message && !(message instanceof HostMessage.GroupGone)) {
                report(listener -> listener.received(from, message));
                return;
            }
            GroupTransport view = views.get(envelope.group());
            if (view != null) {
                view.receive(from, envelope);
            } else {
                report(listener -> listener.dropped(from, envelope.group(), envelope.message()));
            }
        }

        @Override
        public void met(NodeId peer, ClusterId cluster) {
            if (callers.size() < MAX_CALLERS && callers.add(peer)) {
                views.values().forEach(view -> view.called(peer));
            }
        }

        @Override
        public void disconnected(NodeId peer) {
            callers.remove(peer);
            hosts.forget(peer);
            report(listener -> listener.disconnected(peer));
            views.values().forEach(view -> view.disconnected(peer));
        }

        @Override
        public void congested(NodeId peer) {
            views.values().forEach(view -> view.congested(peer));
        }

        @Override
        public void congested(NodeId peer, GroupId group) {
            GroupTransport view = views.get(group);
            if (view != null) {
                view.congested(peer);
            }
        }

        @Override
        public void failed(Throwable cause) {
            failure = cause;
            report(listener -> listener.failed(cause));
            views.values().forEach(view -> view.failed(cause));
        }

        @Override
        public long unprocessedBytes() {
            long sum = 0;
            synchronized (receiving) {
                for (Iterator<GroupTransport> each = receiving.iterator(); each.hasNext(); ) {
                    long bytes = each.next().recount();
                    sum += bytes;
                    if (bytes == 0) {
                        each.remove();
                    }
                }
            }
            return sum;
        }
    }
}
