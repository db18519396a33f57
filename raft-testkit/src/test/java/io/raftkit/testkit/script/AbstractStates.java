package io.raftkit.testkit.script;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.ReadLease;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts how often an exploration has reached each abstract state. Its kinds are a step (what a server was, got and
 * did), a server's disk, a pair of servers (how their terms, logs and configurations relate), a delayed message, and the
 * whole cluster's logs. Terms and indexes count only by their order. States are hashed into a fixed number of slots.
 */
final class AbstractStates {
    private static final int BITS = 22;
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private final int[] hits = new int[1 << BITS];
    private final byte[] fewestMoves = new byte[1 << BITS];
    private List<Integer> improved = new ArrayList<>();

    /** The number of the current move. */
    private int move;

    void beginMove(int number) {
        move = number;
        improved = new ArrayList<>();
    }

    /** The slots that the current move has hit for the first time, or after fewer moves than any run before. */
    List<Integer> improved() {
        return improved;
    }

    int hits(int slot) {
        return hits[slot];
    }

    private boolean hit(long hash) {
        int slot = (int) (((hash ^ (hash >>> 29)) * GOLDEN) >>> (Long.SIZE - BITS));
        boolean isBetter = hits[slot] == 0 || move < fewestMoves[slot];
        hits[slot] = Math.max(hits[slot], hits[slot] + 1);
        if (isBetter) {
            fewestMoves[slot] = (byte) move;
            improved.add(slot);
        }
        return isBetter;
    }

    private static long with(long hash, long value) {
        return (hash + value + 1) * GOLDEN;
    }

    private static long with(long hash, boolean value) {
        return with(hash, value ? 1 : 0);
    }

    @SuppressWarnings("EnumOrdinal") // unlike hashCode, it is the same in each JVM
    private static long with(long hash, ServerRole role) {
        return with(hash, role.ordinal());
    }

    void stepped(Step step, ExploredCluster explored) {
        NodeStatus before = step.before();
        long hash = with(describe(step.server(), before, explored), before.role());
        hash = with(hash, step.server().status().role());
        if (step.input() instanceof Input.Receive received) {
            ScriptedServer sender = explored.cluster.servers().named(received.from());
            hash = with(hash, kind(received.message()));
            hash = with(hash, Long.compare(sender.disk().hardState().term(), before.term()));
            hash = with(hash, place(before.configuration(), sender));
        } else {
            hash = with(hash, kind(step.input()));
        }
        long kinds = 0;
        for (Effect effect : step.effects()) {
            kinds |= 1L << kind(effect instanceof Effect.Send send ? send.message() : effect);
        }
        hit(with(hash, kinds));
    }

    private static int kind(Object object) {
        return object.getClass().getName().hashCode();
    }

    /**
     * Counts the states after a move. Returns the groups that should try to serve on their own: each pair of servers in
     * a new relation and, if the whole cluster's state is new, the rest of the cluster after each single failure.
     */
    List<List<String>> moved(ExploredCluster explored) {
        List<List<String>> groups = new ArrayList<>();
        List<ScriptedServer> running = explored.servers(ScriptedServer::isUp);
        long cluster = 0;
        for (ScriptedServer one : running) {
            long own = with(describe(one, one.status(), explored), one.leads());
            hit(with(own, describeDisk(one)));
            for (ScriptedServer other : running) {
                if (other != one && hit(with(own, relate(one, other)))) {
                    groups.add(List.of(one.id().value(), other.id().value()));
                }
            }
            cluster += Long.rotateLeft(describeLog(one, running, explored), 23) * GOLDEN;
        }
        explored.cluster.network().held().forEach(message -> hit(describeDelayed(message, explored)));
        if (hit(cluster)) {
            explored.names.forEach(failed -> groups.add(
                    explored.names.stream().filter(name -> !name.equals(failed)).toList()));
        }
        return groups;
    }

    private static long describe(ScriptedServer server, NodeStatus status, ExploredCluster explored) {
        long hash = with(0, status.configurationIndex() <= status.commitIndex());
        hash = with(hash, status.configuration().isJoint());
        hash = with(hash, server.running().knowsItsRemoval());
        hash = with(hash, place(status.configuration(), server));
        return with(
                hash,
                explored.committed().map(committed -> place(committed, server)).orElse(0));
    }

    private static long describeDisk(ScriptedServer server) {
        NodeStatus status = server.status();
        long hash = with(1, server.disk().durableState().term() < status.term());
        hash = with(hash, status.lastIndex() == 0);
        hash = with(hash, status.commitIndex() > server.running().durableIndex());
        hash = with(hash, status.snapshotIndex() > 0);
        hash = with(hash, server.disk().isReceiving());
        return with(hash, server.isWorking());
    }

    private static long relate(ScriptedServer one, ScriptedServer other) {
        NodeStatus ofOne = one.status();
        NodeStatus ofOther = other.status();
        long hash = with(2, place(ofOne.configuration(), other));
        hash = with(hash, place(ofOther.configuration(), one));
        hash = with(hash, place(ofOther.configuration(), other));
        hash = with(hash, Long.compare(ofOne.term(), ofOther.term()));
        hash = with(hash, compareLogs(one, other));
        hash = with(hash, ofOne.configurationIndex() > ofOther.lastIndex() + 1);
        hash = with(hash, ofOne.lastIndex() > ofOther.lastIndex() + 1);
        return with(hash, Long.compare(ofOne.configurationIndex(), ofOther.configurationIndex()));
    }

    private static int compareLogs(ScriptedServer one, ScriptedServer other) {
        int byTerm = Long.compare(one.running().lastTerm(), other.running().lastTerm());
        return byTerm != 0
                ? 2 * byTerm
                : Long.compare(one.status().lastIndex(), other.status().lastIndex());
    }

    /** A server's part of the whole cluster's state, which does not depend on its name. */
    private static long describeLog(ScriptedServer server, List<ScriptedServer> running, ExploredCluster explored) {
        NodeStatus status = server.status();
        SafetyInvariants history = explored.cluster.committed();
        long hash = with(
                3,
                running.stream()
                        .filter(other -> compareLogs(other, server) == 2)
                        .count());
        hash = with(hash, server.disk().has(history.lastCommitted()));
        hash = with(
                hash, !status.configuration().equals(history.configurations().get(status.configurationIndex())));
        hash = with(
                hash,
                explored.committed().filter(each -> each.isVoter(server.id())).isPresent());
        hash = with(hash, holdsLease(server));
        boolean isLeased = running.stream().anyMatch(AbstractStates::holdsLease);
        return with(with(hash, isLeased && status.leader() == null), server.leads());
    }

    /** How far the sender and the receiver of a delayed message have moved on since it was sent. */
    private static long describeDelayed(InFlight delayed, ExploredCluster explored) {
        ScriptedServer sender = explored.cluster.servers().named(delayed.from());
        long hash = with(4, kind(delayed.message()));
        if (delayed.message() instanceof Message.Counted counted) {
            hash = with(hash, counted.sender().equals(sender.disk().incarnation()));
        }
        ScriptedServer receiver = explored.server(delayed.to().value()).orElse(null);
        if (receiver == null || !receiver.isUp()) {
            return hash;
        }
        if (delayed.message() instanceof Message.OfTerm ofTerm) {
            hash = with(hash, Long.compare(ofTerm.term(), receiver.status().term()));
        }
        hash = with(hash, place(receiver.status().configuration(), sender));
        hash = with(hash, place(receiver.status().configuration(), receiver));
        return with(hash, receiver.status().role());
    }

    private static boolean holdsLease(ScriptedServer server) {
        ReadLease lease = server.running().readLease();
        return lease != null && lease.isValidAt(server.clocks());
    }

    /** Whether the server is absent from the configuration, there with another incarnation, a voter, or a non-voter. */
    private static int place(Configuration configuration, ScriptedServer server) {
        if (!configuration.concerns(server.id())) {
            return 0;
        }
        if (!configuration.isOf(server.id(), server.disk().incarnation())) {
            return 1;
        }
        return configuration.isVoter(server.id()) ? 2 : 3;
    }
}
