package io.raftkit.examples.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.cli.Main;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Held;
import io.raftkit.examples.Repeated;
import io.raftkit.examples.ondisk.Scores;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The life of a cluster with {@code raftkit} alone. The servers share this process, but have their own directories and
 * sockets, and the command line gets nothing but addresses and paths.
 */
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class CommandLineIT {
    /** Each counts the writes. */
    enum Application {
        /** The README's counter, with only HTTP. */
        COUNTER,
        /** With only client ports. */
        COORDINATION,
        /** With only client ports. */
        ON_DISK
    }

    private record Running(RaftServer server, AutoCloseable resource, Callable<Long> increment) {}

    private static final List<String> IDS = List.of("n1", "n2", "n3", "n4");

    private final List<Integer> ports = LoopbackPorts.next(2 * IDS.size());
    private final Map<String, Running> running = new ConcurrentHashMap<>();
    private final ExecutorService background = Executors.newSingleThreadExecutor();
    private Application application = Application.COUNTER;

    @TempDir
    private Path directory;

    @AfterEach
    void stopAll() throws Exception {
        background.shutdownNow();
        stop(running.keySet().toArray(String[]::new));
    }

    @ParameterizedTest
    @EnumSource
    void clusterIsInspectedChangedSavedRestoredAndRecovered(Application tested) throws Exception {
        application = tested;
        for (String id : List.of("n1", "n2", "n3")) {
            start(id, server -> patient(server).members(peer("n1"), peer("n2"), peer("n3")));
        }
        awaitVoters("n1", "n2", "n3");
        assertThat(at("n1", "status").lines()).hasSize(4).anyMatch(line -> line.matches("n[123] +leader .*"));

        replaceThirdMember();

        Path backup = directory.resolve("backup.raft");
        long[] range = backUpUnderWrites(backup);
        long token = fencingToken("n1");
        stop("n1", "n2", "n4");
        lose("n1", "n2", "n3", "n4");

        raftkit("restore", backup, "--id", "n2", "--addr", address("n2"), "--data", data("n2"));
        beginClusterWith("n2", "n1", "n3");
        assertThat(increment("n3") - 1).isBetween(range[0], range[1]);
        if (application == Application.COORDINATION) {
            assertThat(fencingToken("n1")).isGreaterThan(token);
        }

        long count = increment("n3");
        awaitVoters("n1", "n2", "n3");
        stop("n1", "n2", "n3");
        lose("n1", "n2");
        assertThat(raftkit("recover", "--data", data("n3"), "--yes")).contains("Node n3 is the only member");
        beginClusterWith("n3", "n1", "n4");
        assertThat(increment("n4")).isEqualTo(count + 1);
        assertThat(at("n3", "status").lines()).hasSize(4);
    }

    private void replaceThirdMember() throws Exception {
        increment("n1");
        at("n1", "leader", "transfer", "n2");
        awaitVoters("n1", "n2", "n3");
        stop("n3");
        Future<String> replaced = background.submit(() -> at("n1", "member", "replace", "n3", "n4", address("n4")));
        Eventually.holds(
                "the new member to be added",
                () -> replaced.isDone() || node("n1").status().configuration().concerns(NodeId.of("n4")));
        start("n4", server -> patient(server).address(address("n4")).join(peer("n1")));
        assertThat(replaced.get()).contains("node n3 is removed");
        awaitVoters("n1", "n2", "n4");
    }

    /** Returns the writes that were acknowledged before the backup, and those after it. */
    private long[] backUpUnderWrites(Path file) throws Exception {
        AtomicLong acknowledged = new AtomicLong();
        AtomicBoolean isDone = new AtomicBoolean();
        Future<Long> writer = background.submit(() -> {
            while (!isDone.get()) {
                acknowledged.set(increment("n2"));
            }
            return increment("n2");
        });
        Eventually.holds("some writes", () -> writer.isDone() || acknowledged.get() > 20);
        long before = acknowledged.get();
        String cluster = node("n1").status().configuration().clusterId().toString();
        assertThat(at("n1", "backup", file)).contains("is verified: state up to entry ", cluster);
        isDone.set(true);
        return new long[] {before, writer.get() - 1};
    }

    private long fencingToken(String id) throws InterruptedException {
        if (!(server(id).resource() instanceof Coordination coordination)) {
            return 0;
        }
        try (Held held = coordination.lock("billing").acquire()) {
            return held.token();
        }
    }

    private void beginClusterWith(String first, String second, String third) {
        start(first, server -> server.members(peer(first)));
        for (String id : List.of(second, third)) {
            start(id, server -> server.address(address(id)).join(peer(first)));
        }
        awaitVoters(first, second, third);
    }

    /** Commands are not repeated, so the leader must outlast the pauses of a busy machine. */
    private static RaftServerBuilder patient(RaftServerBuilder server) {
        return server.set("electionTimeout", "3s");
    }

    private void start(String id, UnaryOperator<RaftServerBuilder> membership) {
        RaftServerBuilder builder = membership.apply(RaftServer.builder().id(id).directory(data(id)));
        running.put(
                id,
                switch (application) {
                    case COUNTER -> counting(builder.http(port(id)).stateMachine(new Counter()), "1");
                    case ON_DISK -> counting(builder.clients(port(id)).stateOnDisk(Scores::new), "ada 1");
                    case COORDINATION -> {
                        Coordination started = Coordination.start(builder.clients(port(id)));
                        yield new Running(started.server(), started, started.counter("writes")::incrementAndGet);
                    }
                });
    }

    /** Writes through sessions, so that the backup contains one. */
    private static Running counting(RaftServerBuilder builder, String command) {
        RaftServer server = builder.start();
        return new Running(server, server, () -> {
            try (Session session = Session.open(server.node()).get()) {
                return Long.parseLong(session.propose(Bytes.utf8(command)).get().toUtf8());
            }
        });
    }

    private void stop(String... ids) throws Exception {
        for (String id : ids) {
            Objects.requireNonNull(running.remove(id)).resource().close();
        }
    }

    private void lose(String... ids) throws IOException {
        for (String id : ids) {
            Files.move(data(id), Files.createTempDirectory(directory, "lost").resolve(id));
        }
    }

    private void awaitVoters(String... ids) {
        Set<NodeId> voters = Stream.of(ids).map(NodeId::of).collect(Collectors.toSet());
        List<RaftNode> nodes = Stream.of(ids).map(this::node).toList();
        Eventually.holds(
                voters + " to vote and serve",
                () -> nodes.stream()
                        .allMatch(node -> node.status().configuration().voters().equals(voters)
                                && node.status().configuration().levels().features() == Levels.NEWEST
                                && node.health().reason().isEmpty()));
        if (application != Application.COUNTER) { // a command that is given one port learns the others from it
            Eventually.holds(
                    voters + " to know each other's client ports",
                    () -> nodes.stream().allMatch(node -> node.clientPorts().size() == ids.length));
        }
        Repeated.awaitLeadership(nodes);
    }

    private Running server(String id) {
        return Objects.requireNonNull(running.get(id), id);
    }

    private RaftNode node(String id) {
        return server(id).server().node();
    }

    private long increment(String id) throws Exception {
        return server(id).increment().call();
    }

    private Path data(String id) {
        return directory.resolve(id);
    }

    private String address(String id) {
        return "127.0.0.1:" + ports.get(IDS.indexOf(id));
    }

    private String peer(String id) {
        return id + "=" + address(id);
    }

    /** Its HTTP or client port. */
    private String port(String id) {
        return "127.0.0.1:" + ports.get(IDS.size() + IDS.indexOf(id));
    }

    /** Runs a command that knows the address of one server. */
    private String at(String id, Object... arguments) {
        String access = application == Application.COUNTER ? "--server=" + port(id) : "--client=" + id + "=" + port(id);
        return raftkit(Stream.concat(Stream.of(arguments), Stream.of(access)).toArray());
    }

    private static String raftkit(Object... arguments) {
        StringWriter output = new StringWriter();
        int exitCode = Main.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(exitCode).as("%s: %s", List.of(arguments), output).isZero();
        return output.toString();
    }
}
