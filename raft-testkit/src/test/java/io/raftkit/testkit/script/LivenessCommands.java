package io.raftkit.testkit.script;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The commands that let servers run by their own timers, and check what must happen when faults have ended. */
final class LivenessCommands {
    /** How long the servers get to reach each goal, in election timeouts. */
    private static final int TIMEOUTS_PER_GOAL = 100;

    private static final int MOST_DEADLINES = 100_000;

    private final ScriptedCluster cluster;
    private final Servers servers;
    private final NetworkCommands network;
    private final Transcript transcript;

    LivenessCommands(ScriptedCluster cluster, Servers servers, NetworkCommands network, Transcript transcript) {
        this.cluster = cluster;
        this.servers = servers;
        this.network = network;
        this.transcript = transcript;
    }

    /** The commands by name. Each takes the words after its name. */
    Map<String, Consumer<List<String>>> verbs() {
        return Map.of(
                "run", words -> transcript.briefly(() -> run(words)),
                "serve", words -> transcript.briefly(() -> serve(servers.named(words))),
                "converge", words -> transcript.briefly(this::converge));
    }

    private void run(List<String> words) {
        int until = words.indexOf("until");
        Collection<ScriptedServer> group = servers.named(words.subList(1, until < 0 ? words.size() : until));
        long before = configurationsOfLeaders(group);
        BooleanSupplier stops = () -> until >= 0 && configurationsOfLeaders(group) > before;
        run(group, Long.parseLong(words.get(0)) * 1_000_000, stops, () -> false);
    }

    /** The highest index of a configuration that a leader has appended and not committed; 0 if there is none. */
    private static long configurationsOfLeaders(Collection<ScriptedServer> group) {
        long highest = 0;
        for (ScriptedServer server : group) {
            if (server.leads()
                    && server.status().configurationIndex() > server.status().commitIndex()) {
                highest = Math.max(highest, server.status().configurationIndex());
            }
        }
        return highest;
    }

    /**
     * Runs the group for {@code nanos}.
     *
     * @param stops checked after each round of messages
     * @param isDone checked whenever no message is left
     * @return whether {@code isDone} held in time
     */
    private boolean run(Collection<ScriptedServer> group, long nanos, BooleanSupplier stops, BooleanSupplier isDone) {
        List<ScriptedServer> running =
                group.stream().filter(ScriptedServer::isUp).toList();
        for (ScriptedServer peer : servers.all()) {
            boolean arrives = running.contains(peer);
            running.forEach(server -> server.hearHost(peer.id(), arrives));
        }
        long left = nanos;
        for (int turn = 0; turn < MOST_DEADLINES; turn++) {
            network.stabilize(running, stops);
            if (stops.getAsBoolean()) {
                return false;
            }
            network.isolate(running);
            if (isDone.getAsBoolean()) {
                return true;
            }
            long wait = Long.MAX_VALUE;
            for (ScriptedServer server : running) {
                wait = Math.min(wait, server.untilDeadline());
            }
            advance(group, Math.min(wait, left));
            if (wait > left) {
                return false;
            }
            left -= wait;
            running.stream().filter(server -> server.untilDeadline() == 0).forEach(ScriptedServer::tick);
        }
        throw new Violation("Liveness", "deadlines keep expiring, and time does not advance" + describe());
    }

    private void advance(Collection<ScriptedServer> group, long nanos) {
        (cluster.settings().hasOneTime() ? servers.all() : group).forEach(server -> server.advance(nanos));
    }

    private boolean reaches(Collection<ScriptedServer> group, BooleanSupplier goal) {
        return run(group, TIMEOUTS_PER_GOAL * cluster.settings().electionTimeout(), () -> false, goal);
    }

    /** If the group {@link #mustServe}, it must commit a new entry, and then answer every change and transfer. */
    private void serve(Collection<ScriptedServer> group) {
        if (cluster.settings().seed() == 0) {
            throw new IllegalArgumentException("this needs the setup command seed: equal timeouts split every vote");
        }
        long before = cluster.committed().lastCommitted().index();
        boolean commits = reaches(group, () -> commitsAfter(before, group));
        if (commits
                && reaches(group, () -> group.stream().noneMatch(each -> each.isWorking() && each.hasOpenRequests()))) {
            return;
        }
        if (!mustServe(cluster, group)) { // asked only now, because a change may have made other servers voters
            transcript.print("no majority has its data and a working disk");
        } else if (commits) {
            throw new Violation("Changes End", "a leader does not answer a change or transfer" + describe());
        } else {
            throw new Violation("Majority Serves", Servers.ids(group) + " commit nothing" + describe());
        }
    }

    /** Whether a leader has committed all its entries, and one after {@code index}. Proposes one if necessary. */
    private boolean commitsAfter(long index, Collection<ScriptedServer> group) {
        for (ScriptedServer server : group) {
            if (server.leads() && server.status().lastIndex() <= index) {
                cluster.run(List.of("propose", server.id().value(), "probe"));
            } else if (server.leads()
                    && server.status().commitIndex() == server.status().lastIndex()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the working servers of the group are a majority of the committed configuration, and of each in their logs
     * that could still be committed. Before the first commit, all initial members are needed.
     */
    static boolean mustServe(ScriptedCluster cluster, Collection<ScriptedServer> group) {
        List<ScriptedServer> working = group.stream()
                .filter(server -> server.isWorking() && !lacksAcknowledged(cluster, server))
                .toList();
        Servers servers = cluster.servers();
        Map.Entry<Long, Configuration> committed =
                cluster.committed().configurations().lastEntry();
        boolean isEnough = committed == null
                ? working.size() == servers.all().size()
                : servers.areMajority(committed.getValue(), working::contains);
        return isEnough
                && group.stream()
                        .filter(server -> server.isUp() && server.status().configurationIndex() > 0)
                        .filter(server -> committed == null
                                || server.disk().has(cluster.committed().lastCommitted()))
                        .allMatch(server -> servers.areMajority(server.status().configuration(), working::contains));
    }

    /** Whether the server has lost entries that it has acknowledged to a present leader. It counts as a lost disk. */
    private static boolean lacksAcknowledged(ScriptedCluster cluster, ScriptedServer server) {
        return server.disk().lacksLostEntries()
                && cluster.servers().all().stream()
                        .filter(ScriptedServer::leads)
                        .flatMap(leader -> leader.running().followers().stream())
                        .anyMatch(each ->
                                each.id().equals(server.id()) && !server.disk().keepsUpTo(each.matchIndex()));
    }

    private void converge() {
        serve(servers.all());
        if (mustServe(cluster, servers.all())
                && !reaches(servers.all(), () -> straggler().isEmpty())
                && mustServe(cluster, servers.all())) {
            throw new Violation("Servers Converge", straggler().orElseThrow() + describe());
        }
    }

    private Optional<String> straggler() {
        Configuration committed =
                cluster.committed().configurations().lastEntry().getValue();
        return servers.all().stream()
                .filter(ScriptedServer::isWorking)
                .map(server -> committed.concerns(server.id())
                        ? shortfallOfMember(server, committed)
                        : shortfallOfOutsider(server, committed))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> shortfallOfMember(ScriptedServer member, Configuration committed) {
        if (!servers.isNamedBy(committed, member.id())) {
            return Optional.of(member.id() + " is not admitted");
        }
        if (member.status().commitIndex() < cluster.committed().lastCommitted().index()) {
            return Optional.of(member.id() + " does not catch up");
        }
        return member.running().knowsItsRemoval()
                ? Optional.of(member.id() + " believes in its removal")
                : Optional.empty();
    }

    /** A server can learn of its removal only from a member that it knows as a voter. */
    private Optional<String> shortfallOfOutsider(ScriptedServer server, Configuration committed) {
        NodeStatus status = server.status();
        boolean mustKnow = status.role() != ServerRole.NEWCOMER
                && status.configuration().voters().stream().anyMatch(committed::concerns)
                && !hasLostReturn(server);
        return mustKnow && !server.running().knowsItsRemoval()
                ? Optional.of(server.id() + " does not learn of its removal")
                : Optional.empty();
    }

    /**
     * Whether the server was removed, and its log ends with a lost entry that adds it again. It cannot tell a notice of
     * that removal from a late one: see LIMITATIONS.md.
     */
    private boolean hasLostReturn(ScriptedServer server) {
        NodeStatus status = server.status();
        long removal = cluster.committed().configurations().lastKey();
        return status.configurationIndex() > removal
                && status.configuration().isOf(server.id(), server.disk().incarnation())
                && server.disk().has(cluster.committed().idAt(removal));
    }

    private String describe() {
        return servers.all().stream().map(server -> "\n" + server.describe()).collect(Collectors.joining());
    }
}
