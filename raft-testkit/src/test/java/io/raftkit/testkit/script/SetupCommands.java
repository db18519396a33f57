package io.raftkit.testkit.script;

import io.raftkit.consensus.CoreSettings;
import io.raftkit.consensus.MemberPolicy;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.EntryType;
import io.raftkit.model.HardState;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The commands that set up a cluster before its servers start: members, logs and settings. */
final class SetupCommands {
    private final RaftConfig.Builder config = RaftConfig.builder();
    private final Map<NodeId, long[]> terms = new TreeMap<>();
    private final Map<NodeId, Long> currentTerms = new TreeMap<>();
    private final Map<NodeId, NodeId> votes = new TreeMap<>();
    private final Set<NodeId> empty = new TreeSet<>();
    private Configuration members = Configuration.bootstrap(List.of());
    private final Map<NodeId, Double> clockRates = new TreeMap<>();
    private final Set<String> switches = new TreeSet<>();
    private long seed;
    private int keepVoters;

    /** The commands by name. Each takes the words after its name. */
    Map<String, Consumer<List<String>>> verbs() {
        Map<String, Consumer<List<String>>> verbs = new HashMap<>();
        verbs.put("window", words -> config.maxInFlightMessages(Integer.parseInt(words.get(0))));
        verbs.put("trail", words -> config.trailingEntries(Long.parseLong(words.get(0))));
        verbs.put("limit", words -> limit(Integer.parseInt(words.get(0))));
        verbs.put("lease", words -> members = members.withLeaseMillis(Integer.parseInt(words.get(0))));
        verbs.put("cluster", this::cluster);
        verbs.put("log", this::log);
        verbs.put("empty", words -> words.forEach(name -> empty.add(NodeId.of(name))));
        verbs.put("term", words -> currentTerms.put(NodeId.of(words.get(0)), Long.valueOf(words.get(1))));
        verbs.put("vote", words -> votes.put(NodeId.of(words.get(0)), NodeId.of(words.get(1))));
        verbs.put("timeout", words -> timeout(Duration.ofMillis(Long.parseLong(words.get(0)))));
        verbs.put("seed", words -> seed = Long.parseLong(words.get(0)));
        verbs.put("spares", words -> keepVoters = Integer.parseInt(words.get(0)));
        verbs.put("clocks", this::clocks);
        for (String name : List.of("levels", "hosts", "rejoin", "split", "strict", "rollcall")) {
            verbs.put(name, words -> switches.add(name));
        }
        return verbs;
    }

    private void timeout(Duration timeout) {
        config.electionTimeout(timeout).heartbeatInterval(timeout.dividedBy(4));
    }

    private void clocks(List<String> words) {
        for (int i = 0; i < words.size(); i += 2) {
            clockRates.put(NodeId.of(words.get(i)), Double.valueOf(words.get(i + 1)));
        }
    }

    ScriptSettings settings() {
        RaftConfig built = config.build();
        MemberPolicy policy = keepVoters == 0
                ? MemberPolicy.NONE
                : new MemberPolicy(keepVoters, built.electionTimeout().multipliedBy(2), Duration.ZERO);
        return new ScriptSettings(
                new CoreSettings(built, policy, false, switches.contains("rejoin"), 1),
                seed,
                switches.contains("levels") ? new Levels(Levels.NEWEST, 0) : Levels.NONE,
                switches.contains("hosts"),
                switches.contains("split"),
                switches.contains("strict"),
                switches.contains("rollcall"),
                clockRates);
    }

    private void limit(int bytes) {
        config.maxCommandBytes(bytes).maxUncommittedBytes(bytes);
    }

    private void cluster(List<String> names) {
        members = Configuration.bootstrap(ConfigurationSyntax.founders(names)).withLeaseMillis(members.leaseMillis());
    }

    private void log(List<String> words) {
        terms.put(
                NodeId.of(words.get(0)),
                words.stream().skip(1).mapToLong(Long::parseLong).toArray());
    }

    /** Creates the members of the cluster, without starting them. */
    List<ScriptedServer> found(ScriptedCluster cluster) {
        List<Endpoint> endpoints = members.endpoints();
        return members.members().stream()
                .map(member -> new ScriptedServer(
                        member.id(), new ScriptedServer.StartOptions(endpoints, null), disk(member), cluster))
                .toList();
    }

    /** Creates a server with an empty disk, without starting it. */
    ScriptedServer newcomer(String name, ScriptedServer.StartOptions options, ScriptedCluster cluster) {
        ScriptedDisk disk = new ScriptedDisk(ScriptedDisk.firstIncarnation(name), HardState.INITIAL, List.of());
        return new ScriptedServer(NodeId.of(name), options, disk, cluster);
    }

    private ScriptedDisk disk(Member member) {
        if (empty.contains(member.id())) {
            return new ScriptedDisk(member.incarnation(), HardState.INITIAL, List.of());
        }
        long[] log = terms.getOrDefault(member.id(), new long[] {1});
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 0; i < log.length; i++) {
            LogId id = new LogId(log[i], i + 1L);
            entries.add(
                    i == 0
                            ? LogEntry.of(id, EntryType.CONFIGURATION, 0, members.encode())
                            : LogEntry.of(id, EntryType.COMMAND, 0, Bytes.utf8(id.toString())));
        }
        long term = currentTerms.getOrDefault(member.id(), log[log.length - 1]);
        return new ScriptedDisk(member.incarnation(), new HardState(term, votes.get(member.id())), entries);
    }
}
