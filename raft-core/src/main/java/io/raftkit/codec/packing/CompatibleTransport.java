package io.raftkit.codec.packing;

import io.raftkit.codec.MalformedMessageException;
import io.raftkit.codec.MessageCodec;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.Message.Outcome;
import io.raftkit.consensus.Message.ProposalResponse;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RequestId;
import io.raftkit.model.Risk;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tunnels newer message types through a transport that was written before they existed. Unless the transport
 * {@linkplain Transport#knowsMessage knows} a message that 0.1.0 did not have, the message is encoded and packed into a
 * {@link ProposalResponse}, and the receiver unpacks it.
 *
 * <p>A receiver before 0.4.0 finds no request for that response, and drops it. The sets of known types and outcomes
 * below never grow, so a new kind of message or outcome is packed without a change here.
 */
public final class CompatibleTransport implements Transport, RiskSource {
    private static final Logger LOG = LoggerFactory.getLogger(CompatibleTransport.class);

    /**
     * The request number that marks a {@link ProposalResponse} as the wrapper of another message. An arbitrary
     * constant, and part of the wire format.
     */
    private static final long PACKED = 0x5c3e_91d7_a40b_62f8L;

    /** The message types that RaftKit 0.1.0 had, apart from {@link ProposalResponse}. Every transport supports them. */
    private static final Set<Class<?>> FIRST_KINDS = Set.of(
            Message.RequestPreVote.class,
            Message.PreVoteResponse.class,
            Message.RequestVote.class,
            Message.VoteResponse.class,
            Message.AppendEntries.class,
            Message.AppendEntriesResponse.class,
            Message.InstallSnapshot.class,
            Message.InstallSnapshotResponse.class,
            Message.FetchSnapshot.class,
            Message.SnapshotPiece.class,
            Message.TimeoutNow.class,
            Message.ForwardProposals.class,
            Message.ReadIndex.class,
            Message.ReadIndexResponse.class,
            Message.Introduce.class,
            Message.IntroduceResponse.class,
            Message.Join.class,
            Message.Removed.class);

    /**
     * The outcomes that are sent without a wrapper. These are the outcomes of RaftKit 0.1.0, and those that occur only
     * if the transport supports the additions of 0.2.0: payload limits, session requests and administrative requests.
     */
    private static final Set<Outcome> PLAIN_OUTCOMES = EnumSet.of(
            Outcome.APPLIED,
            Outcome.NOT_LEADER,
            Outcome.OVERLOADED,
            Outcome.DISK_FULL,
            Outcome.LOST,
            Outcome.UNKNOWN,
            Outcome.RESULT_TOO_LONG,
            Outcome.UNSUPPORTED,
            Outcome.CONFLICT,
            Outcome.INVALID,
            Outcome.UNREACHABLE);

    /** The message types that hosts running RaftKit 0.3.0 exchange, for idle groups and for moving groups. */
    private static final Set<Class<?>> FIRST_KINDS_OF_HOSTS = Set.of(
            HostMessage.IsHost.class,
            HostMessage.Beat.class,
            HostMessage.ClientPort.class,
            HostMessage.Leading.class,
            HostMessage.MoveRequest.class,
            HostMessage.MoveResponse.class,
            HostMessage.GroupGone.class,
            QuietMessage.Mark.class,
            QuietMessage.Acknowledgement.class,
            QuietMessage.Wake.class);

    private final Transport transport;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /**
     * Whether the transport has delivered a host message that was not wrapped in a {@link ProposalResponse}. If so, the
     * {@link #FIRST_KINDS_OF_HOSTS} are sent unwrapped too, because the peer may be too old to unwrap them.
     */
    private volatile boolean knowsHosts;

    public CompatibleTransport(Transport transport) {
        this.transport = transport;
    }

    @Override
    public void send(NodeId to, Envelope envelope) {
        transport.send(to, isKnown(envelope.message()) ? envelope : pack(to, envelope));
    }

    private boolean isKnown(Message message) {
        if (message instanceof HostMessage.Placing) {
            // Always wrap this type: a host running 0.3.0 drops the wrapper, but would log a warning about an unknown
            // message type.
            return false;
        }
        boolean isKnownToAll = message instanceof ProposalResponse response
                ? PLAIN_OUTCOMES.contains(response.outcome())
                : FIRST_KINDS.contains(message.getClass());
        return isKnownToAll
                || transport.knowsMessage(message)
                || (knowsHosts && FIRST_KINDS_OF_HOSTS.contains(message.getClass()));
    }

    /**
     * Wraps a message in a {@link ProposalResponse}. Names the receiver as the origin of the request, because a node
     * would forward a response that has another origin.
     */
    private static Envelope pack(NodeId to, Envelope envelope) {
        Bytes content = MessageCodec.encode(envelope).toBytes();
        Message packed = new ProposalResponse(new RequestId(to, PACKED), Outcome.UNKNOWN, 0, content, null);
        return new Envelope(envelope.group(), envelope.cluster(), packed);
    }

    /** Decodes a wrapped message; empty if it is corrupt, or of a type that this version does not know. */
    private Optional<Message> unpack(NodeId from, Bytes content) {
        try {
            return MessageCodec.decode(content, unknownBytes -> {}).map(Envelope::message);
        } catch (MalformedMessageException e) {
            if (!hasWarned.getAndSet(true)) {
                LOG.warn(
                        "Dropped a damaged message from {}: check {} with TransportContract",
                        from,
                        transport.getClass().getName(),
                        e);
            }
            return Optional.empty();
        }
    }

    @Override
    public boolean knowsMessage(Message message) {
        return true;
    }

    @Override
    public Optional<EventLoop> openLoop(String name) {
        return transport.openLoop(name);
    }

    @Override
    public void start(Local local, Receiver receiver) {
        transport.start(local, new Unpacking(receiver));
    }

    @Override
    public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {
        transport.reconfigure(cluster, members, others);
    }

    @Override
    public void hint(List<Endpoint> servers) {
        transport.hint(servers);
    }

    @Override
    public boolean isReachable(String address) {
        return transport.isReachable(address);
    }

    @Override
    public Optional<Duration> redialTime() {
        return transport.redialTime();
    }

    @Override
    public int maxPayloadBytes() {
        return transport.maxPayloadBytes();
    }

    @Override
    public Optional<Link> link(NodeId peer) {
        return transport.link(peer);
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return transport.certificateExpiry();
    }

    @Override
    public List<Risk> risks() {
        List<Risk> risks = new ArrayList<>(RiskSource.of(transport));
        if (hasWarned.get()) {
            risks.add(new Risk(
                    Risk.Kind.OTHER,
                    transport.getClass().getName() + " has damaged a message: check it with TransportContract"));
        }
        return risks;
    }

    @Override
    public void close() {
        transport.close();
    }

    private final class Unpacking implements Receiver {
        private final Receiver receiver;

        Unpacking(Receiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public void receive(NodeId from, Envelope envelope) {
            if (envelope.message() instanceof ProposalResponse response
                    && response.request().number() == PACKED) {
                // Use the wrapper's group and cluster, not those inside it: the transport has seen only the wrapper's.
                unpack(from, response.result())
                        .map(message -> new Envelope(envelope.group(), envelope.cluster(), message))
                        .ifPresent(unpacked -> receiver.receive(from, unpacked));
                return;
            }
            if (!knowsHosts && envelope.message() instanceof HostMessage) {
                knowsHosts = true;
            }
            receiver.receive(from, envelope);
        }

        @Override
        public void met(NodeId peer, ClusterId cluster) {
            receiver.met(peer, cluster);
        }

        @Override
        public void disconnected(NodeId peer) {
            receiver.disconnected(peer);
        }

        @Override
        public void congested(NodeId peer) {
            receiver.congested(peer);
        }

        @Override
        public void congested(NodeId peer, GroupId group) {
            receiver.congested(peer, group);
        }

        @Override
        public void failed(Throwable cause) {
            receiver.failed(cause);
        }

        @Override
        public long unprocessedBytes() {
            return receiver.unprocessedBytes();
        }
    }
}
