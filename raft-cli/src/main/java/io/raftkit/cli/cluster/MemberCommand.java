package io.raftkit.cli.cluster;

import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The group of commands for members. */
@Command(
        name = "member",
        description = "Lists and changes the members of a running cluster.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit member list",
            "  raftkit member add 4 localhost:6004",
            "  raftkit member replace 3 5 localhost:6005",
            "  raftkit member remove 4",
            "",
            "Exit codes: 0 on success, 1 on failure, 2 on wrong usage."
        })
public final class MemberCommand {
    /** How long to wait for a membership change after the server has answered that it is still in progress. */
    static final Duration LIMIT = Duration.ofMinutes(1);

    static final String COMMITTING = "waiting until a majority has committed the change of members";

    static final String NO_MEMBERS =
            "this server knows no members, because it is new or has lost its data: ask another";

    private static final int POLL_MILLIS = 200;

    @Command(
            name = "list",
            description = "Lists the members.",
            footer = {"", "Example: raftkit member list"})
    int list(@Mixin Cluster of) throws IOException {
        Members members;
        try (ClusterAccess cluster = of.connect()) {
            members = cluster.members();
        }
        if (members.members().isEmpty()) {
            throw new IOException(NO_MEMBERS);
        }
        Table table = new Table("NODE", "ADDRESS", "SUFFRAGE", "LEADER");
        for (Member member : members.members()) {
            table.add(
                    member.id(),
                    member.address(),
                    Members.suffrage(member),
                    member.id().equals(members.leader()) ? "leader" : "");
        }
        // Scripts expect an id such as 4 as a number from HTTP, and as a text from client ports.
        of.print(members.json(of.usesClientPorts() ? NodeId::value : ClusterNode::json), table);
        return 0;
    }

    @Command(
            name = "add",
            description = "Adds a member. Start it within an hour, and let it join. It votes once it has caught up.",
            footer = {"", "Example: raftkit member add n4=localhost:6004"})
    int add(
            @Mixin Cluster to,
            @Parameters(paramLabel = "ID", description = "The id of the new node, or ID=HOST:PORT.") String id,
            @Parameters(paramLabel = "HOST:PORT", arity = "0..1", description = "Its address for other nodes.")
                    @Nullable
                    String address)
            throws IOException, InterruptedException {
        Endpoint member = endpoint(to, id, address);
        try (ClusterAccess cluster = to.connect()) {
            add(cluster, member, LIMIT, to::progress);
        }
        to.done("node " + member.id() + " is added: start it and let it join, if it is not running");
        return 0;
    }

    @Command(
            name = "remove",
            description = "Removes a member, which may be the leader.",
            footer = {"", "Example: raftkit member remove 4"})
    int remove(@Mixin Cluster from, @Parameters(paramLabel = "ID", description = "The id of the member.") String id)
            throws IOException, InterruptedException {
        NodeId member = parsed(NodeId::of, id);
        try (ClusterAccess cluster = from.connect()) {
            remove(cluster, member, LIMIT, from::progress);
        }
        from.done(from.removed(member));
        return 0;
    }

    @Command(
            name = "readmit",
            description = "Re-adds a member that has lost its data and has restarted. It votes once it has caught up.",
            footer = {"", "Example: raftkit member readmit 3"})
    int readmit(@Mixin Cluster to, @Parameters(paramLabel = "ID", description = "The id of the member.") String id)
            throws IOException {
        NodeId member = parsed(NodeId::of, id);
        try (ClusterAccess cluster = to.connect()) {
            if (!cluster.readmit(member)) {
                throw new IOException("it is unknown whether node " + id + " is re-added: the change is not committed"
                        + " yet, and may continue. See 'raftkit status'");
            }
        }
        to.done("node " + id + " is re-added");
        return 0;
    }

    @Command(
            name = "rebuild",
            description = {
                "Replaces the state of a running member with a snapshot from a member that has not diverged.",
                "The member keeps its log and its vote. Fix the cause of the divergence first.",
                "Also save and compare the members' data first, because a majority can be wrong."
            },
            footer = {"", "Example: raftkit member rebuild 3"})
    int rebuild(
            @Mixin Cluster in,
            @Option(
                            names = "--from",
                            paramLabel = "ID",
                            description = "The member to copy from. Default: one of the majority whose states agree.")
                    @Nullable
                    String from,
            @Parameters(paramLabel = "ID", description = "The id of the member.") String id)
            throws IOException {
        NodeId member = parsed(NodeId::of, id);
        NodeId source = from == null ? null : parsed(NodeId::of, from);
        long begun = System.nanoTime();
        try (ClusterAccess cluster = in.connect()) {
            while (!cluster.rebuildState(member, source)) {
                in.done("node " + id + " is rebuilding: " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun)
                        + " s");
            }
        }
        in.done("node " + id + " has rebuilt its state");
        return 0;
    }

    @Command(
            name = "accept",
            description = {
                "Declares the state of a member correct, although it was reported as diverged.",
                "The member may then lead, make backups, and send that state to the others.",
                "It is not outvoted again until the others are rebuilt, but still reports the difference."
            },
            footer = {"", "Example: raftkit member accept 3"})
    int accept(
            @Mixin Cluster in,
            @Parameters(paramLabel = "ID", arity = "0..1", description = "The id of the member.") @Nullable String id,
            @Option(names = "--all", description = "Accept all states, to end an alarm that has no proof.")
                    boolean isForAll)
            throws IOException {
        if (isForAll == (id != null)) {
            throw in.wrongUsage("name either the ID of a member or --all");
        }
        NodeId named = id == null ? null : parsed(NodeId::of, id);
        try (ClusterAccess cluster = in.connect()) {
            if (named == null) {
                acceptAll(cluster);
            } else {
                cluster.acceptState(named);
            }
        }
        in.done(
                isForAll
                        ? "the states of all members count as right. A member whose state is proven to differ keeps"
                                + " reporting that until the states are equal: see 'raftkit status'"
                        : "the state of node " + id + " counts as right: now rebuild any member whose data differs");
        return 0;
    }

    private static void acceptAll(ClusterAccess cluster) throws IOException {
        List<String> failures = new ArrayList<>();
        for (Member member : cluster.members().members()) {
            try {
                cluster.acceptState(member.id());
            } catch (IOException e) {
                failures.add(member.id() + " (" + e.getMessage() + ")");
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException("all states are accepted, except those of " + String.join(", ", failures)
                    + ". Repeat the command when all members answer");
        }
    }

    @Command(
            name = "replace",
            description = {
                "Adds a member, waits until it has caught up, and then removes another one.",
                "The new node may have the address of a dead member, and then also its id.",
                "Start the new node meanwhile, and let it join. To move a member, restart it at its new address."
            },
            footer = {"", "Example: raftkit member replace 3 5 localhost:6005"})
    int replace(
            @Mixin Cluster in,
            @Parameters(paramLabel = "OLD", description = "The id of the member that leaves.") String old,
            @Parameters(paramLabel = "NEW", description = "The id of the new node, or ID=HOST:PORT.") String id,
            @Parameters(paramLabel = "HOST:PORT", arity = "0..1", description = "Its address for other nodes.")
                    @Nullable
                    String address)
            throws IOException, InterruptedException {
        NodeId leaving = parsed(NodeId::of, old);
        Endpoint member = endpoint(in, id, address);
        try (ClusterAccess cluster = in.connect()) {
            replace(cluster, leaving, member, in::done);
        }
        if (!leaving.equals(member.id())) {
            in.done(in.removed(leaving));
        }
        return 0;
    }

    static void replace(ClusterAccess cluster, NodeId old, Endpoint member, Consumer<String> report)
            throws IOException, InterruptedException {
        new Replacement(cluster, old, member, report).run();
    }

    static void add(ClusterAccess cluster, Endpoint member, Duration limit, Consumer<String> progress)
            throws IOException, InterruptedException {
        if (!cluster.add(member) && !await(cluster, now -> now.find(member.id()).isPresent(), limit, progress)) {
            throw new IOException("it is unknown whether node " + member.id() + " is added: the change is not"
                    + " committed yet, and may continue. See 'raftkit status'");
        }
    }

    static void remove(ClusterAccess cluster, NodeId id, Duration limit, Consumer<String> progress)
            throws IOException, InterruptedException {
        if (!cluster.remove(id) && !await(cluster, now -> now.find(id).isEmpty(), limit, progress)) {
            throw new IOException("do not stop node " + id + " yet: its removal is not committed, and may continue."
                    + " See 'raftkit status'");
        }
    }

    /** Polls until the committed configuration fulfils the condition. Returns false if {@code limit} passes first. */
    private static boolean await(
            ClusterAccess cluster, Predicate<Members> condition, Duration limit, Consumer<String> progress)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        progress.accept(COMMITTING);
        while (cluster.committedMembers().filter(condition).isEmpty()) {
            if (System.nanoTime() - begun >= limit.toNanos()) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return true;
    }

    /** Parses {@code ID HOST:PORT}, or {@code ID=HOST:PORT}. */
    private static Endpoint endpoint(Cluster options, String id, @Nullable String address) throws IOException {
        if (address == null) {
            int separator = id.indexOf('=');
            if (separator < 0) {
                throw options.wrongUsage("Missing required parameter: 'HOST:PORT'");
            }
            return endpoint(options, id.substring(0, separator), id.substring(separator + 1));
        }
        NodeId member = parsed(NodeId::of, id);
        if (!parsed(HostPort::parse, address).isReachable()) { // the cluster would accept any text
            throw new IOException(address + ": name a host and port to which other nodes can connect");
        }
        return new Endpoint(member, address);
    }

    /** Parses an argument of a command, or fails with the expected form. */
    static <T> T parsed(Function<String, T> parser, String argument) throws IOException {
        try {
            return parser.apply(argument);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
