package io.raftkit.system.stores;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.client.RaftClient;
import io.raftkit.damage.CheckpointFile;
import io.raftkit.examples.Jvm;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Risk;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.files.DurableFileVolume;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers in a JVM with the 10 MiB of direct memory that buildpacks allow. The assertions run in that JVM. */
@Tag("full")
class LowDirectMemoryIT {
    private static final String FLAG = "-XX:MaxDirectMemorySize";
    private static final int ABOVE_LIMIT = 12 << 20;
    private static final int BURST = 1000;

    @TempDir
    private Path directory;

    /** The log uses direct I/O only on Linux. */
    @ParameterizedTest
    @CsvSource({"node, Linux", "node, FreeBSD", "host, Linux", "host, FreeBSD"})
    void aServerAppliesBurstsAndRestarts(String kind, String system) throws Exception {
        run(kind, FLAG + "=10M", system.equals("Linux") ? "-Dunused" : "-Dos.name=" + system);
    }

    @Test
    void aNodeGoesOnWhenOthersHaveTakenAllDirectMemory() throws Exception {
        run("exhausted", FLAG + "=10M");
    }

    @Test
    void anAnswerThatDoesNotFitNamesTheFlag() throws Exception {
        // With newer JDKs, Netty would otherwise allocate memory that the limit does not count.
        run("answers", FLAG + "=10M", "-Dio.netty.maxDirectMemory=" + (10 << 20));
    }

    @ParameterizedTest
    @CsvSource({"64M, -Dunused", "10M, '--limit-modules=java.se,jdk.unsupported'"})
    void thereIsNoRiskWithEnoughMemoryOrAnUnknownLimit(String limit, String option) throws Exception {
        run("no risk", FLAG + "=" + limit, option);
    }

    private void run(String scenario, String... options) throws Exception {
        List<String> command = Jvm.command(LowDirectMemoryIT.class, options);
        command.add(1, "-Xmx256m");
        command.add(scenario);
        for (int i = 0; i < 3; i++) {
            command.add("127.0.0.1:" + LoopbackPorts.next());
        }
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(5, TimeUnit.MINUTES);
            assertThat(hasEnded && process.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Counts commands, and saves and restores a large array with one call. A query is the length of its answer. */
    private static final class Large implements StateMachine {
        private final AtomicInteger count = new AtomicInteger();

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            count.incrementAndGet();
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes length) {
            return Bytes.wrap(new byte[Integer.parseInt(length.toUtf8())]);
        }

        @Override
        public Capture capture() {
            int captured = count.get();
            return target -> {
                new DataOutputStream(target).writeInt(captured);
                target.write(new byte[ABOVE_LIMIT]);
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            count.set(new DataInputStream(source).readInt());
            new DataInputStream(source).readFully(new byte[ABOVE_LIMIT]);
        }
    }

    /** The arguments are a scenario, and the addresses for peers, clients and HTTP. */
    public static void main(String[] arguments) {
        try {
            switch (arguments[0]) {
                case "node", "host" -> restart(arguments);
                case "exhausted" -> exhaust(arguments);
                case "answers" -> answer(arguments);
                default -> {
                    RaftServer server = builder(arguments, new Large()).start();
                    burst(ready(server, arguments), 1);
                    assertThat(risks(server)).isEmpty();
                }
            }
        } catch (Throwable e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private static RaftServerBuilder builder(String[] arguments, Large machine) {
        RaftServerBuilder builder = RaftServer.builder()
                .id("n1")
                .members("n1=" + arguments[1])
                .clients(arguments[2])
                .directory(Path.of("data"));
        return arguments[0].equals("host")
                ? builder.groups(group -> group.stateMachine(machine))
                : builder.stateMachine(machine);
    }

    private static RaftNode ready(RaftServer server, String[] arguments) {
        GroupId group = GroupId.of("large");
        boolean isHost = arguments[0].equals("host");
        if (isHost && !server.host().nodes().containsKey(group)) {
            server.host().group(group).members("n1=" + arguments[1]).start();
        }
        RaftNode node = isHost ? requireNonNull(server.host().nodes().get(group)) : server.node();
        Eventually.holds(
                "a ready leader", () -> node.health().isReady() && node.status().isLeader());
        return node;
    }

    private static void burst(RaftNode node, int times) {
        Bytes command = Bytes.wrap(new byte[20_000]);
        for (int i = 0; i < times; i++) {
            CompletableFuture<?>[] all = new CompletableFuture<?>[BURST];
            Arrays.setAll(all, each -> node.propose(command));
            CompletableFuture.allOf(all).join();
        }
    }

    private static List<Risk> risks(RaftServer server) {
        return server.risks().stream()
                .filter(risk -> risk.description().contains(FLAG))
                .toList();
    }

    private static void restart(String[] arguments) throws IOException {
        try (RaftServer server = builder(arguments, new Large()).start()) {
            burst(ready(server, arguments), 2);
            assertThat(risks(server)).extracting(Risk::kind).containsExactly(Risk.Kind.SETUP);
        }
        Large machine = new Large();
        try (RaftServer server = builder(arguments, machine).start()) {
            RaftNode node = ready(server, arguments);
            burst(node, 1);
            assertThat(machine.count).hasValue(3 * BURST);
            node.snapshot().join();
        }
        // Only a new version of the state machine would start from the server's checkpoint.
        CheckpointFile checkpoint = new CheckpointFile(Path.of("."), "checkpoint");
        checkpoint.saveCheckpoint(machine.capture());
        Large next = new Large();
        try (InputStream source = checkpoint.openCheckpoint().orElseThrow()) {
            next.restore(source);
        }
        assertThat(next.count).hasValue(3 * BURST);
    }

    /** The bursts fill a segment, so that the log needs a new file. */
    private static void exhaust(String[] arguments) throws Exception {
        RaftNode node = ready(builder(arguments, new Large()).start(), arguments);
        node.propose(Bytes.EMPTY).join();
        List<ByteBuffer> taken = new ArrayList<>();
        assertThatThrownBy(() -> {
                    while (true) {
                        taken.add(ByteBuffer.allocateDirect(16 << 10));
                    }
                })
                .isInstanceOf(OutOfMemoryError.class);
        burst(node, 4);
        assertThat(node.failure()).isEmpty();

        byte[] written = new byte[200_000];
        new Random(1).nextBytes(written);
        FutureTask<byte[]> onNewThread = new FutureTask<>(() -> writeAndRead(written));
        new Thread(onNewThread).start(); // for which the JDK has no temporary buffer yet
        assertThat(onNewThread.get()).isEqualTo(written);
        assertThat(taken).isNotEmpty();
    }

    private static byte[] writeAndRead(byte[] bytes) {
        try (DurableFileVolume file = new DurableFileVolume(Path.of("file"), false)) {
            file.putData(1, bytes, 0, bytes.length);
            byte[] read = new byte[bytes.length];
            file.getData(1, read, 0, read.length);
            return read;
        }
    }

    private static void answer(String[] arguments) throws IOException {
        Bytes length = Bytes.utf8("" + ABOVE_LIMIT);
        RaftServer server = builder(arguments, new Large())
                .http(arguments[3])
                .routes(node -> request ->
                        node.query(length).thenApply(result -> new HttpResponse(HttpResponse.OK, Map.of(), result)))
                .start();
        ready(server, arguments);

        RaftClient client = RaftClient.connect("n1=" + arguments[2]);
        assertThatThrownBy(() -> client.query(length).join()).hasMessageContaining(FLAG);
        assertThat(client.query(Bytes.utf8("5")).join().length()).isEqualTo(5);
        assertThatThrownBy(() -> client.query(Bytes.wrap(new byte[ABOVE_LIMIT])).join())
                .hasMessageContaining(FLAG);

        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://" + arguments[3] + "/large").toURL().openConnection();
        assertThat(http.getResponseCode()).isEqualTo(HttpResponse.OK); // it is written in parts
        assertThat(http.getInputStream().readAllBytes().length).isEqualTo(ABOVE_LIMIT);
    }
}
