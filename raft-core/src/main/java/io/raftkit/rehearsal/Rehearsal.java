package io.raftkit.rehearsal;

import io.raftkit.codec.MalformedMessageException;
import io.raftkit.codec.MessageCodec;
import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.RaftCore;
import io.raftkit.consensus.RecoveredState;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.RequestId;
import io.raftkit.spi.Envelope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets three throwaway cores elect a leader, which then hands over. Otherwise the JVM would load and link the code of
 * candidates and leaders in the middle of its first failover. Uses no thread, clock or I/O, and logs nothing.
 */
public final class Rehearsal {
    private static final AtomicBoolean IS_BEGUN = new AtomicBoolean();
    private static final List<Endpoint> MEMBERS =
            List.of(Endpoint.parse("a=a:1"), Endpoint.parse("b=b:1"), Endpoint.parse("c=c:1"));

    /** Enough for the first election, and for the leader's first commit. */
    private static final int HEARTBEATS = 40;

    private record Delivery(NodeId to, Input input) {}

    private final Map<NodeId, RaftCore> cores = new LinkedHashMap<>();
    private final Queue<Delivery> pending = new ArrayDeque<>();

    /** The same for all cores, because no entry is ever replaced. */
    private final List<LogEntry> log = new ArrayList<>();

    private long now = 1;

    Rehearsal() {
        SplittableRandom random = new SplittableRandom(1);
        for (Endpoint member : MEMBERS) {
            Incarnation incarnation = new Incarnation(new UUID(1, cores.size() + 1));
            RecoveredLog empty = new RecoveredLog.Scan(incarnation, LogId.ZERO).finish();
            RecoveredState state = new RecoveredState(empty, null, MEMBERS, null);
            cores.put(member.id(), RaftCore.recover(member.id(), RaftConfig.DEFAULTS, state, random, now));
        }
    }

    /** Does nothing after the first call in this JVM. */
    public static void runOnce() {
        if (!IS_BEGUN.getAndSet(true)) {
            var _ = new Rehearsal().run();
        }
    }

    /** Returns the log of the cores. */
    List<LogEntry> run() {
        for (int i = 0; i < HEARTBEATS; i++) {
            now += RaftConfig.DEFAULTS.heartbeatInterval().toNanos();
            cores.keySet().forEach(id -> settle(id, new Input.Tick()));
        }
        NodeId first =
                Objects.requireNonNull(core(MEMBERS.getFirst().id()).status(0).leader());
        settle(first, new Input.TransferLeadership(new RequestId(first, 1), null));
        for (NodeId id : cores.keySet()) {
            settle(id, new Input.Propose(List.of(new Proposal(new RequestId(id, 2), Bytes.EMPTY))));
            settle(id, new Input.Read(List.of(new RequestId(id, 3)), false));
        }
        return log;
    }

    /** Steps the cores with this input, and with all that follow from it. */
    private void settle(NodeId id, Input input) {
        for (Delivery next = new Delivery(id, input); next != null; next = pending.poll()) {
            for (Effect effect : core(next.to()).step(next.input(), new ClockReading(now, 0))) {
                perform(next.to(), effect);
            }
        }
    }

    private RaftCore core(NodeId id) {
        return Objects.requireNonNull(cores.get(id));
    }

    private void perform(NodeId id, Effect effect) {
        if (effect instanceof Effect.Persist write) {
            write.entries().stream().filter(each -> each.index() > log.size()).forEach(log::add);
            pending.add(new Delivery(id, new Input.Persisted(write.sequence())));
        } else if (effect instanceof Effect.Send send) {
            send(id, send.to(), send.message());
        } else if (effect instanceof Effect.Replicate range) {
            LogId previous = range.previous();
            List<LogEntry> entries = List.copyOf(
                    log.subList((int) previous.index(), (int) range.last().index()));
            send(
                    id,
                    range.to(),
                    new Message.AppendEntries(range.term(), range.round(), previous, entries, range.commitIndex()));
        }
    }

    private void send(NodeId from, NodeId to, Message message) {
        Bytes frame = MessageCodec.encode(new Envelope(GroupId.DEFAULT, ClusterId.NONE, message))
                .toBytes();
        try {
            Message decoded = MessageCodec.decode(frame).message();
            if (decoded instanceof Message.ForwardProposals forwarded) {
                pending.add(new Delivery(to, new Input.Propose(forwarded.proposals())));
            } else if (!(decoded instanceof Message.ReadIndex)) {
                pending.add(new Delivery(to, new Input.Receive(from, decoded)));
            }
        } catch (MalformedMessageException e) {
            throw new IllegalStateException("internal error: cannot decode " + message, e);
        }
    }
}
