package io.raftkit.examples.maelstrom;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Jvm;
import io.raftkit.examples.Main;
import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.history.Call;
import io.raftkit.testkit.history.Checker;
import io.raftkit.testkit.history.HistoryRecorder;
import io.raftkit.testkit.history.Models;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/**
 * Maelstrom's {@code lin-kv} workload with lost messages and partitions, against three processes of {@code
 * raft-examples maelstrom}. A {@link LineRouter} replaces Maelstrom.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("soak")
class MaelstromLinearizabilityIT {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int KEYS = 3;
    private static final int CLIENTS = 9;

    /** Successful answers to wait for in each state of the network. */
    private static final int PHASE = Integer.getInteger("raftkit.answers", 20);

    private static final long SEED = 1;

    @TempDir
    private Path directory;

    private final LineRouter router = new LineRouter();
    private final List<Process> processes = new ArrayList<>();
    private final HistoryRecorder recorder = new HistoryRecorder(System::nanoTime);
    private final AtomicInteger answers = new AtomicInteger();
    private volatile boolean stopped;

    @BeforeEach
    void start() throws Exception {
        for (String id : NODES) {
            processes.add(process(id));
        }
        for (String id : NODES) {
            ObjectNode init = JsonMessage.body("init").put("node_id", id);
            NODES.forEach(init.withArray("node_ids")::add);
            ObjectNode answer = router.ask("c0", id, init).get(3, TimeUnit.MINUTES);
            assertThat(answer.path("type").asString()).isEqualTo("init_ok");
        }
    }

    private Process process(String id) throws IOException {
        List<String> command = Jvm.command(Main.class, "-Xmx128m");
        command.addAll(List.of("maelstrom", "--data", directory.resolve("data").toString()));
        Process process = new ProcessBuilder(command)
                .redirectError(directory.resolve(id + ".err").toFile())
                .start();
        router.attach(id, process.getInputStream(), process.getOutputStream());
        return process;
    }

    @AfterEach
    void stop() throws Exception {
        router.close();
        for (Process each : processes) {
            if (!each.waitFor(3, TimeUnit.MINUTES)) {
                each.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void readsWritesAndSwapsAreLinearizableDespiteLostMessagesAndPartitions() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        CompletableFuture<?> clients = CompletableFuture.allOf(IntStream.range(0, CLIENTS)
                .mapToObj(client -> CompletableFuture.runAsync(() -> runClient(client), threads))
                .toArray(CompletableFuture<?>[]::new));
        SplittableRandom random = new SplittableRandom(SEED);
        try {
            awaitAnswers();
            router.drop((from, to) -> chance(random) < 10);
            awaitAnswers();
            for (String isolated : NODES) {
                router.drop((from, to) -> from.equals(isolated) != to.equals(isolated) && isNode(from));
                awaitAnswers();
                router.drop((from, to) -> from.equals(isolated) && isNode(to));
                awaitAnswers();
                router.drop((from, to) -> false);
                awaitAnswers();
            }
        } finally {
            stopped = true;
            threads.shutdown();
            clients.orTimeout(3, TimeUnit.MINUTES).join();
        }
        assertThat(answers.get()).isGreaterThanOrEqualTo(11 * PHASE);
        Checker.linearizable(Models.casRegister()).check(recorder.history()).requireLinearizable();
        router.close();
        for (Process each : processes) {
            assertThat(each.waitFor(3, TimeUnit.MINUTES))
                    .as("the process ends with its input")
                    .isTrue();
            assertThat(each.exitValue()).isZero();
        }
    }

    private static int chance(SplittableRandom random) {
        synchronized (random) {
            return random.nextInt(100);
        }
    }

    private static boolean isNode(String name) {
        return NODES.contains(name);
    }

    private void awaitAnswers() {
        int goal = answers.get() + PHASE;
        Eventually.holds(goal + " answers", () -> answers.get() >= goal);
    }

    /** Sends one request after another, each to a random node. */
    private void runClient(int client) {
        SplittableRandom random = new SplittableRandom(SEED + 1 + client);
        while (!stopped) {
            String key = "k" + client % KEYS;
            long value = random.nextInt(5);
            long expected = random.nextInt(5);
            String node = NODES.get(random.nextInt(NODES.size()));
            switch (random.nextInt(3)) {
                case 0 -> request(client, node, Call.read().on(key), JsonMessage.body("read"));
                case 1 ->
                    request(
                            client,
                            node,
                            Call.write(value).on(key),
                            JsonMessage.body("write").put("value", value));
                default ->
                    request(
                            client,
                            node,
                            Call.cas(expected, value).on(key),
                            JsonMessage.body("cas").put("from", expected).put("to", value));
            }
        }
    }

    private void request(int client, String node, Call call, ObjectNode body) {
        HistoryRecorder.Pending pending = recorder.invoke("client " + client, call);
        try {
            ObjectNode answer = router.ask("c" + (client + 1), node, body.put("key", call.key()))
                    .get(5, TimeUnit.SECONDS);
            settle(pending, call, answer);
        } catch (TimeoutException e) {
            pending.unknown();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private void settle(HistoryRecorder.Pending pending, Call call, ObjectNode answer) {
        switch (answer.path("type").asString()) {
            case "read_ok" -> pending.ok(answer.path("value").asLong());
            case "write_ok" -> pending.ok(null);
            case "cas_ok" -> pending.ok(true);
            case "error" -> {
                switch (answer.path("code").asInt()) {
                    case RpcError.KEY_DOES_NOT_EXIST -> pending.ok(call.action().equals("read") ? null : Boolean.FALSE);
                    case RpcError.PRECONDITION_FAILED -> pending.ok(false);
                    case RpcError.TEMPORARILY_UNAVAILABLE, RpcError.ABORT -> {
                        pending.failed();
                        return;
                    }
                    case RpcError.TIMEOUT -> {
                        pending.unknown();
                        return;
                    }
                    default -> throw new AssertionError(answer);
                }
            }
            default -> throw new AssertionError(answer);
        }
        answers.incrementAndGet();
    }
}
