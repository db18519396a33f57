package io.raftkit.testkit.script;

import io.raftkit.model.ClusterId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RequestId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of consensus cores without threads, disks or a network, driven by the commands of a script.
 *
 * <p>Messages are delivered and writes become durable only when a command says so. Every server has its own clock.
 * After every step, {@link SafetyInvariants} are checked.
 *
 * <p>Setup, before the servers start:
 *
 * <pre>
 *   window 2               the maximum number of AppendEntries in flight to a follower
 *   trail 0                the number of entries to keep before a snapshot
 *   limit 200              the maximum size of uncommitted entries, in bytes; beyond it a leader rejects proposals
 *   lease 500              the lease of the configuration, in milliseconds; before "cluster"
 *   cluster n1 n2 n3       the members; see {@link ConfigurationSyntax} for learners, observers and priorities.
 *                          Each log starts with one entry of term 1, the configuration.
 *   log n1 1 1 1 4 4       the terms of the entries in n1's log
 *   term n1 7              the current term of n1, if it is not that of its last entry
 *   vote n1 n3             n1 has voted for n3 in its current term
 *   empty n1 n2            these disks are empty: the servers start a new cluster
 *   timeout 10000          the election timeout in milliseconds; the heartbeat interval is a quarter of it
 *   seed 7                 election timeouts are random; otherwise each is 1.5 s
 *   clocks n1 0.96 n2 1    all clocks advance together, those of the named servers at these rates
 *   spares 3               the leader keeps 3 voters, and replaces one after two election timeouts of silence
 *   rejoin                 removed servers ask to join again
 *   rollcall               a server that restarts distrusts its log, as a node does
 *   levels                 all servers support the newest feature level
 *   hosts                  the servers run on hosts, whose heartbeats reach the other servers of the latest "run"
 *   split                  each entry is sent in an AppendEntries of its own
 *   strict                 also checks {@link HistoryInvariants} and {@link ReadInvariants}, which forged messages or
 *                          logs would violate
 * </pre>
 *
 * <p>Servers. Where a command takes several, it applies to all if none is named:
 *
 * <pre>
 *   campaign n1            n1's election timeout expires: it starts a pre-vote
 *   heartbeat n1           n1's heartbeat interval expires: a leader sends heartbeats
 *   pass n1 1000           n1's clock advances by 1000 ms, but n1 does not read it yet
 *   tick n1                n1 reads its clock
 *   back n1 200            n1's clock jumps back by 200 ms
 *   forget n2 n3           their clocks advance until they hear no leader, but not to their deadlines
 *   elect n1 n2 n3         n1 campaigns until n2 and n3, which hear no leader, elect it; at most three times
 *   leader n1              elects n1, and delivers messages until all servers know its commit index; prints nothing
 *   propose n1 x y         a client proposes the commands x and y at n1
 *   read n1 r              a client sends the linearizable read r to n1
 *   read n1 lease r        the same, but the leader may answer by its lease, if it has one
 *   persist n1 n2          all writes of n1 and n2 become durable
 *   persist n1 1           only the oldest write of n1 becomes durable
 *   hang n1                until "resume", only "persist" makes n1's writes durable
 *   stall n1               until "resume", only "download" completes the transfer of a snapshot to n1
 *   download n1            the oldest transfer of a snapshot to n1 completes, whatever its log has yet to write
 *   resume n1              n1's disk and transfers work again
 *   unfit n1               n1 should not lead, as when its state machine lags
 *   fit n1                 n1 may lead again
 *   congest n1 n2          n1 is notified that its send queue for n2 is full
 *   snapshot n1            n1 takes a snapshot of its committed entries
 *   fail n1                a write fails: n1 sends its last messages and stops
 *   disconnect n2 n3 n1    n2 and n3 are notified that their connection to n1 was closed
 *   crash n1               n1 stops and loses all writes that are not durable
 *   crash n1 keeping 2     the same, but a received snapshot, two writes and a part of the third survive
 *   restart n1             n1 starts again with its durable state
 *   restart n1 of n1 n9    the same, but n1 is configured with these members
 *   restart n1 joining n1 n9
 *                          the same, but n1 asks them to add it, if its disk is empty
 *   wipe n1                replaces the disk of a crashed server with an empty one
 *   wipe n1 log            the same, but its snapshot stays
 *   lose n1                the disk of a crashed server loses its last entry without a trace, as an old copy does
 *   lose n1 corrupt        the same, but the disk reports a corrupt last write
 *   accept n1              an operator gives up that write
 *   revert n1              the disk of a crashed server forgets its terms and votes since its last entry
 *   fails n1 deliver n1    runs the command after n1, which must stop n1 because it violates an invariant
 *   status n1              prints the state of n1
 * </pre>
 *
 * <p>Administration, requested from n1:
 *
 * <pre>
 *   new n4 n5              starts servers with empty disks, configured with all servers that exist
 *   new n4 n5 of n4 n5     the same, but configured with the servers after "of"
 *   join n4 n1             starts n4 with an empty disk; it asks n1 to add it to the cluster
 *   join n4 n1 observer    the same, but as an observer
 *   join n4                the same, but it asks no server, and waits to be added
 *   change n1 +n4 -n2      changes members in one step
 *   change n1 n3=observer n2:there n1^5 lease 500
 *                          other changes, see {@link ConfigurationSyntax}
 *   change n1 -n2 expecting 3
 *                          the same, on condition that the current configuration is the one at index 3;
 *                          without "expecting", the condition is n1's current configuration
 *   transfer n1 n2         transfers leadership to n2; without n2, to the best follower
 * </pre>
 *
 * <p>Messages in flight. See {@link MessageSelection} for how to select them:
 *
 * <pre>
 *   deliver n1 n2          delivers the messages that are now in flight to n1 and n2
 *   drop n1 from n2        loses messages
 *   hold n1 AppendEntries  delays messages until "release"
 *   release n1             puts delayed messages back in flight, after all others
 *   duplicate n1           delivers messages twice, the second time after all others
 *   reverse n1             reverses the order of messages
 *   stabilize n1 n2        syncs disks and delivers messages among these servers until there is nothing left to do
 *   exchange 3 n1 n2       the same, for at most 3 rounds; each syncs the disks, and then delivers messages
 *   cut n1 &gt; n2 n3         loses all messages that n1 sends to n2 and n3 from now on
 *   cut n1 n2 | n3         the same in both directions
 *   heal n1 | n3           restores a link; without arguments, all links
 *   forge n2 &gt; n1 RequestVote term 9, last 3@8
 *                          sends a message, written as in a transcript, in the name of n2
 * </pre>
 *
 * <p>Time. The named servers run by their own timers, cut off from the others, and their messages are not printed:
 *
 * <pre>
 *   run 5000 n1 n2         for 5000 ms
 *   run 5000 n1 n2 until change
 *                          the same, but stops when a leader has appended a configuration
 *   serve n1 n2            until they have committed and answered all changes; see {@link LivenessCommands}
 *   converge               until all servers have caught up, or know of their removal
 * </pre>
 *
 * <p>Output:
 *
 * <pre>
 *   hide AppendEntries     hides lines that contain one of these words
 *   show                   shows all lines again, or those with the given words
 *   quietly elect n1       runs a command without output
 *   repeat 3 propose n1 x ; stabilize
 *                          runs the commands three times
 * </pre>
 */
final class ScriptedCluster {
    private final SetupCommands setup = new SetupCommands();
    private final Servers servers = new Servers();
    private final ScriptedNetwork network = new ScriptedNetwork();
    private final Transcript transcript = new Transcript();

    /** One checker for each cluster id. Servers that have not joined any cluster share a separate checker. */
    private final Map<ClusterId, SafetyInvariants> safety = new HashMap<>();

    private final RequestNames requests = new RequestNames();
    private final NetworkCommands networkCommands = new NetworkCommands(servers, network, transcript, this);
    private final ServerCommands serverCommands =
            new ServerCommands(this, servers, setup, networkCommands, requests, transcript);

    /** The setup commands by name. {@link #verbs} has all other commands. */
    private final Map<String, Consumer<List<String>>> settings = setup.verbs();

    private final Map<String, Consumer<List<String>>> verbs = new HashMap<>();
    private final LivenessCommands liveness = new LivenessCommands(this, servers, networkCommands, transcript);
    private final HistoryInvariants history = new HistoryInvariants(servers);
    private final ReadInvariants reads = new ReadInvariants(servers);
    private final Consumer<Step> observer;
    private @Nullable ScriptSettings started;

    /** The checker of the first cluster that has committed an entry, or else an empty one. */
    private SafetyInvariants committed = new SafetyInvariants();

    ScriptedCluster() {
        this(step -> {});
    }

    /** Creates a cluster that shows each step to {@code observer}, after it has passed all checks. */
    ScriptedCluster(Consumer<Step> observer) {
        this.observer = observer;
        verbs.putAll(serverCommands.verbs());
        verbs.putAll(liveness.verbs());
        verbs.putAll(networkCommands.verbs());
        verbs.put("hide", transcript::hide);
        verbs.put("show", transcript::show);
        verbs.put("repeat", this::repeat);
        verbs.put("quietly", words -> transcript.quietly(() -> perform(words)));
        verbs.put("fails", words -> servers.named(words.get(0)).fails(() -> perform(words.subList(1, words.size()))));
    }

    /** The names of all commands. */
    Set<String> vocabulary() {
        Set<String> all = new TreeSet<>(verbs.keySet());
        all.addAll(settings.keySet());
        return all;
    }

    Servers servers() {
        return servers;
    }

    ScriptedNetwork network() {
        return network;
    }

    /** The real history: the entries and configurations that any server has committed. */
    SafetyInvariants committed() {
        return committed;
    }

    ScriptSettings settings() {
        return Objects.requireNonNull(started, "the servers have not started");
    }

    /** Ends all output, which takes most of the time of a script. */
    void mute() {
        transcript.mute();
    }

    /** The output since the last call. */
    List<String> printed() {
        return transcript.take();
    }

    /** Runs a line of a script; skips empty lines and comments. */
    void run(String line) {
        String command = line.trim();
        if (!command.isEmpty() && !command.startsWith("#")) {
            run(Arrays.asList(command.split("\\s+")));
        }
    }

    /** Runs a command, given by its words. */
    void run(List<String> words) {
        perform(words);
        if (started != null && started.isStrict()) {
            history.commandEnded(committed, started);
        }
    }

    /** Advances a server's clock by this much real time, and with it all other clocks if they advance together. */
    void advance(ScriptedServer server, long nanos) {
        (settings().hasOneTime() ? servers.all() : List.of(server)).forEach(each -> each.advance(nanos));
    }

    private void repeat(List<String> words) {
        String commands = String.join(" ", words.subList(1, words.size()));
        for (int time = 0; time < Integer.parseInt(words.get(0)); time++) {
            for (String command : commands.split(" ; ", -1)) {
                run(command);
            }
        }
    }

    private void perform(List<String> words) {
        Consumer<List<String>> setting = settings.get(words.get(0));
        Consumer<List<String>> verb = setting == null ? verbs.get(words.get(0)) : setting;
        if (verb == null) {
            throw new IllegalArgumentException("there is no command " + words.get(0));
        }
        if (setting == null) {
            start();
        } else if (servers.haveStarted()) {
            throw new IllegalArgumentException(
                    words.get(0) + " is a setup command, but the servers have already started");
        }
        verb.accept(words.subList(1, words.size()));
    }

    /** All servers start with the first command that is not a setup command. */
    private void start() {
        if (!servers.haveStarted()) {
            started = setup.settings();
            servers.start(setup.found(this));
        }
    }

    public void send(InFlight message, ScriptedDisk disk) {
        safety(message.cluster()).said(message.from(), message.to(), message.message(), disk);
        transcript.printMessage(message, !network.send(message));
    }

    public void forged(InFlight message) {
        safety.values().forEach(each -> each.forged(message.from(), message.to(), message.message()));
    }

    /** Whether to omit a repeated offer, which keeps transcripts short. A real node repeats it. */
    public boolean isSendingSnapshot(NodeId from, NodeId to) {
        return !settings().isStrict() && network.carriesSnapshot(from, to);
    }

    public String names(List<RequestId> named) {
        return requests.names(named);
    }

    public void stepped(Step step) {
        NodeStatus status = step.server().status();
        SafetyInvariants ofItsCluster = safety(status.configuration().clusterId());
        ofItsCluster.stepped(status, step.server().disk());
        if (status.commitIndex() > 0 && committed.configurations().isEmpty()) {
            committed = ofItsCluster;
        }
        if (settings().isStrict()) {
            history.stepped(step, committed, settings());
            reads.stepped(step, settings());
        }
        observer.accept(step);
    }

    private SafetyInvariants safety(ClusterId cluster) {
        return safety.computeIfAbsent(cluster, any -> new SafetyInvariants());
    }

    public void forgot(NodeId server, long lastVoteKept) {
        safety.values().forEach(each -> each.forgot(server, lastVoteKept));
    }

    public void print(Supplier<String> line) {
        transcript.print(line);
    }
}
