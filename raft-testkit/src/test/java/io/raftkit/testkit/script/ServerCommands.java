package io.raftkit.testkit.script;

import io.raftkit.consensus.Input;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Proposal;
import io.raftkit.model.RequestId;
import io.raftkit.model.Suffrage;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands that act on servers: on their clocks and disks, as their clients, and as administrators. */
final class ServerCommands {
    private static final int MOST_ATTEMPTS = 3;

    private final ScriptedCluster cluster;
    private final Servers servers;
    private final SetupCommands setup;
    private final NetworkCommands network;
    private final RequestNames requests;
    private final Transcript transcript;

    ServerCommands(
            ScriptedCluster cluster,
            Servers servers,
            SetupCommands setup,
            NetworkCommands network,
            RequestNames requests,
            Transcript transcript) {
        this.cluster = cluster;
        this.servers = servers;
        this.setup = setup;
        this.network = network;
        this.requests = requests;
        this.transcript = transcript;
    }

    /** The commands by name. Each takes the words after its name. */
    Map<String, Consumer<List<String>>> verbs() {
        Map<String, Consumer<List<String>>> verbs = new TreeMap<>();
        verbs.put("campaign", words -> servers.named(words).forEach(ScriptedServer::timeout));
        verbs.put("heartbeat", words -> servers.named(words).forEach(ScriptedServer::timeout));
        verbs.put("pass", this::pass);
        verbs.put("tick", words -> servers.named(words).forEach(ScriptedServer::tick));
        verbs.put("elect", this::elect);
        verbs.put("leader", words -> transcript.quietly(() -> lead(words)));
        verbs.put("propose", this::propose);
        verbs.put("read", this::read);
        verbs.put("persist", this::persist);
        verbs.put("snapshot", words -> servers.named(words).forEach(ScriptedServer::takeSnapshot));
        verbs.put("back", words -> servers.named(words.get(0)).pass(-Long.parseLong(words.get(1))));
        verbs.put("fail", words -> servers.named(words).forEach(ScriptedServer::failToWrite));
        verbs.put("disconnect", this::disconnect);
        verbs.put("forget", words -> servers.named(words).forEach(ScriptedServer::forgetLeader));
        verbs.put("hang", words -> servers.named(words).forEach(ScriptedServer::hang));
        verbs.put("stall", words -> servers.named(words).forEach(ScriptedServer::stall));
        verbs.put("download", words -> servers.named(words).forEach(ScriptedServer::receiveSnapshot));
        verbs.put("resume", words -> servers.named(words).forEach(ScriptedServer::resume));
        verbs.put(
                "unfit",
                words -> servers.named(words).forEach(server -> server.running().setBehind(true)));
        verbs.put(
                "fit",
                words -> servers.named(words).forEach(server -> server.running().setBehind(false)));
        verbs.put("congest", words -> servers.named(words.get(0)).step(new Input.Congested(servers.id(words.get(1)))));
        verbs.put("crash", this::crash);
        verbs.put("wipe", this::wipe);
        verbs.put("lose", words -> servers.named(words.get(0)).loseLastEntry(words.contains("corrupt")));
        verbs.put("accept", words -> servers.named(words).forEach(ScriptedServer::acceptLoss));
        verbs.put("revert", words -> servers.named(words).forEach(ScriptedServer::forgetLaterTerms));
        verbs.put("status", words -> servers.named(words).forEach(server -> transcript.print(server.describe())));
        verbs.put("restart", this::restart);
        verbs.put("new", this::start);
        verbs.put("join", this::join);
        verbs.put("change", this::change);
        verbs.put("transfer", this::transfer);
        return verbs;
    }

    private RequestId request(String origin, String name) {
        return requests.open(servers.id(origin), name);
    }

    private void disconnect(List<String> words) {
        NodeId peer = servers.id(words.get(words.size() - 1));
        servers.named(words.subList(0, words.size() - 1)).forEach(server -> server.step(new Input.Disconnected(peer)));
    }

    private void pass(List<String> words) {
        int last = words.size() - 1;
        long milliseconds = Long.parseLong(words.get(last));
        servers.named(words.subList(0, last)).forEach(server -> server.pass(milliseconds));
    }

    private void elect(List<String> words) {
        ScriptedServer candidate = servers.named(words.get(0));
        Collection<ScriptedServer> electorate = servers.named(words.size() == 1 ? List.of() : words);
        electorate.stream().filter(server -> server != candidate).forEach(ScriptedServer::forgetLeader);
        for (int attempt = 0; attempt < MOST_ATTEMPTS && !candidate.status().isLeader(); attempt++) {
            candidate.timeout();
            while (!candidate.status().isLeader() && network.exchange(electorate)) {
                // Delivers the votes. Messages that the new leader sends stay in flight.
            }
        }
        if (!candidate.status().isLeader()) {
            throw new IllegalStateException(candidate.id() + " is not elected");
        }
    }

    private void lead(List<String> words) {
        elect(words);
        network.stabilize(servers.all());
        servers.named(words.get(0)).timeout();
        network.stabilize(servers.all());
    }

    private void propose(List<String> words) {
        String at = words.get(0);
        List<Proposal> proposals = words.stream()
                .skip(1)
                .map(command -> new Proposal(request(at, command), Bytes.utf8(command)))
                .toList();
        servers.named(at).step(new Input.Propose(proposals));
    }

    private void read(List<String> words) {
        String at = words.get(0);
        boolean mayUseLease = words.get(1).equals("lease");
        List<RequestId> reads = words.stream()
                .skip(mayUseLease ? 2 : 1)
                .map(name -> request(at, name))
                .toList();
        servers.named(at).step(new Input.Read(reads, mayUseLease));
    }

    private void persist(List<String> words) {
        String last = words.isEmpty() ? "" : words.get(words.size() - 1);
        boolean isLimited = last.matches("\\d+");
        int writes = isLimited ? Integer.parseInt(last) : ScriptedServer.ALL;
        for (ScriptedServer server : servers.named(isLimited ? words.subList(0, words.size() - 1) : words)) {
            if (!server.sync(writes)) {
                throw new IllegalStateException(server.id() + " has no pending writes");
            }
        }
    }

    private void crash(List<String> words) {
        int keeping = words.indexOf("keeping");
        for (ScriptedServer server : servers.named(keeping < 0 ? words : words.subList(0, keeping))) {
            if (keeping >= 0) {
                server.disk().received();
                server.disk().sync(Integer.parseInt(words.get(keeping + 1)));
                server.disk().tear();
            }
            server.crash();
        }
    }

    private void wipe(List<String> words) {
        boolean onlyLog = words.contains("log");
        servers.named(onlyLog ? words.subList(0, words.size() - 1) : words).forEach(server -> server.wipe(onlyLog));
    }

    private void restart(List<String> words) {
        int list = Math.max(words.indexOf("of"), words.indexOf("joining"));
        for (ScriptedServer server : servers.named(list < 0 ? words : words.subList(0, list))) {
            if (list >= 0) {
                Suffrage joinAs = words.get(list).equals("joining") ? Suffrage.LEARNER : null;
                server.startOptions(
                        new ScriptedServer.StartOptions(endpoints(words.subList(list + 1, words.size())), joinAs));
            }
            server.start();
        }
    }

    private static List<Endpoint> endpoints(Collection<String> names) {
        return names.stream().map(name -> new Endpoint(NodeId.of(name), name)).toList();
    }

    /** Starts new servers. Their list of members is the names after "of", or else all old and new servers. */
    private void start(List<String> words) {
        int of = words.indexOf("of");
        List<String> named = of < 0 ? words : words.subList(0, of);
        Set<String> told = new TreeSet<>(of < 0 ? words : words.subList(of + 1, words.size()));
        if (of < 0) {
            servers.all().forEach(server -> told.add(server.id().value()));
        }
        named.forEach(name -> start(name, told, null));
    }

    private void join(List<String> words) {
        Set<String> told = new TreeSet<>(words);
        Suffrage joinAs = Suffrage.LEARNER;
        for (Suffrage named : Suffrage.values()) {
            joinAs = told.remove(named.name().toLowerCase(Locale.ROOT)) ? named : joinAs;
        }
        start(words.get(0), told, joinAs);
    }

    private void start(String name, Set<String> told, @Nullable Suffrage joinAs) {
        servers.start(List.of(setup.newcomer(name, new ScriptedServer.StartOptions(endpoints(told), joinAs), cluster)));
    }

    private void change(List<String> words) {
        ScriptedServer server = servers.named(words.get(0));
        NodeStatus status = server.status();
        int expecting = words.indexOf("expecting");
        List<String> changes = words.subList(1, expecting < 0 ? words.size() : expecting);
        long index = expecting < 0 ? status.configurationIndex() : Long.parseLong(words.get(expecting + 1));
        Configuration target = ConfigurationSyntax.change(
                status.configuration(),
                changes,
                name -> servers.named(name).disk().incarnation());
        server.step(new Input.ChangeMembership(requests.open(server.id(), String.join(" ", changes)), target, index));
    }

    private void transfer(List<String> words) {
        ScriptedServer server = servers.named(words.get(0));
        @Nullable NodeId target = words.size() == 1 ? null : servers.id(words.get(1));
        String name = "the transfer" + (target == null ? "" : " to " + target);
        server.step(new Input.TransferLeadership(requests.open(server.id(), name), target));
    }
}
