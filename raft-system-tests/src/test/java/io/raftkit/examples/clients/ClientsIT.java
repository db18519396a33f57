package io.raftkit.examples.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.Session;
import io.raftkit.client.ClientOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.examples.Jvm;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.Queries;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.testkit.history.Call;
import io.raftkit.testkit.history.Checker;
import io.raftkit.testkit.history.History;
import io.raftkit.testkit.history.HistoryRecorder;
import io.raftkit.testkit.history.Models;
import io.raftkit.testkit.history.Operation.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients of three processes, one of which is killed or stopped after the other. The outcome of every operation is
 * known, all are linearizable, and a client that follows the events misses none. Set {@code raftkit.seconds} to run
 * longer.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("serial") // fills both cores
class ClientsIT {
    private static final int CLIENTS = 16;
    private static final int KEYS = 8;
    private static final long PAUSE_MILLIS = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration TIME = Duration.ofSeconds(Integer.getInteger("raftkit.seconds", 20));

    @TempDir
    private Path directory;

    private final List<Endpoint> members = endpoints();
    private final List<Endpoint> servers = endpoints();
    private final List<Process> processes = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HistoryRecorder recorder = new HistoryRecorder(System::nanoTime);
    private final AtomicLong written = new AtomicLong();
    private volatile boolean isOver;

    /** The number of the last command. */
    private volatile long last = Long.MAX_VALUE;

    private static List<Endpoint> endpoints() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(i -> Endpoint.parse("n" + i + "=127.0.0.1:" + LoopbackPorts.next()))
                .toList();
    }

    @BeforeEach
    void startAll() throws IOException {
        for (int i = 0; i < members.size(); i++) {
            processes.add(start(i));
        }
    }

    @AfterEach
    void killAll() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        threads.shutdownNow();
    }

    private Process start(int index) throws IOException {
        String id = members.get(index).id().value();
        List<String> command = Jvm.command(ClientNode.class, "-Xmx256m");
        command.addAll(
                List.of(id, servers.get(index).address(), directory.resolve(id).toString()));
        members.forEach(member -> command.add(member.toString()));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(id + ".txt").toFile()))
                .start();
    }

    private RaftClient connect(List<Endpoint> to) {
        return RaftClient.connect(ClientOptions.DEFAULTS.requestTimeout(PATIENCE), to);
    }

    private static Session open(RaftClient client) {
        return Session.open(client).join();
    }

    @Test
    void everyOutcomeIsKnownWhileServersAreKilledAndStopped() throws Exception {
        awaitAll();
        try (RaftClient client = connect(servers)) {
            open(client); // the first session of a cluster needs all members
        }
        CompletableFuture<Long> watching = CompletableFuture.supplyAsync(this::countEvents, threads);
        CompletableFuture<?> clients = CompletableFuture.allOf(IntStream.range(0, CLIENTS)
                .mapToObj(client -> CompletableFuture.runAsync(() -> runClient(client), threads))
                .toArray(CompletableFuture<?>[]::new));

        SplittableRandom random = new SplittableRandom(Long.getLong("raftkit.seed", 1));
        long end = System.nanoTime() + TIME.toNanos();
        int ended = 0;
        while (System.nanoTime() < end && !clients.isDone()) {
            int victim = random.nextInt(processes.size());
            Process process = processes.get(victim);
            (random.nextBoolean() ? process.destroyForcibly() : stopped(process)).waitFor();
            processes.set(victim, start(victim));
            awaitAll();
            ended++;
        }
        isOver = true;
        clients.get(5, TimeUnit.MINUTES);
        last = written.get() + 1;
        try (RaftClient client = connect(servers)) {
            open(client).propose(Commands.set("end", Bytes.EMPTY)).join();
        }

        History history = recorder.history();
        System.out.printf(
                "%d operations while %d servers ended%n", history.operations().size(), ended);
        assertThat(history.operations())
                .as("operations whose outcome is unknown")
                .filteredOn(operation -> operation.outcome() == Outcome.UNKNOWN)
                .isEmpty();
        assertThat(ended).as("servers that ended").isPositive();
        assertThat(history.operations())
                .as("operations that succeeded")
                .filteredOn(operation -> operation.outcome() == Outcome.OK)
                .hasSizeGreaterThan(history.operations().size() * 9 / 10);
        Checker.linearizable(Models.keyValues()).check(history).requireLinearizable();
        assertThat(watching.get(5, TimeUnit.MINUTES))
                .as("events that were seen once and in order")
                .isEqualTo(last);
        eventsBeforeSnapshotsAreReportedAsDroppedAfterARestart();
    }

    private void eventsBeforeSnapshotsAreReportedAsDroppedAfterARestart() throws Exception {
        awaitAll();
        try (RaftClient client = connect(servers)) {
            for (int i = 0; i < servers.size(); i++) {
                NodeId id = servers.get(i).id();
                assertThat(client.administration().snapshot(id).join()).isPositive();
                processes.get(i).destroyForcibly().waitFor();
                processes.set(i, start(i));
            }
            awaitAll();
            assertThatThrownBy(() -> client.events(1).join()).hasCauseInstanceOf(EventsDroppedException.class);
        }
    }

    private static Process stopped(Process process) {
        process.destroy();
        return process;
    }

    /** Waits until each server answers a linearizable query. */
    private void awaitAll() {
        for (Endpoint server : servers) {
            try (RaftClient client =
                    RaftClient.connect(ClientOptions.DEFAULTS.requestTimeout(Duration.ofMinutes(5)), List.of(server))) {
                CompletableFuture<Bytes> answer = client.query(Bytes.EMPTY, Consistency.LINEARIZABLE);
                Eventually.holds(server + " to answer", () -> {
                    assertThat(processes).as("processes").allMatch(Process::isAlive);
                    return answer.isDone();
                });
                assertThat(answer).as("the answer of %s", server).isCompleted();
            }
        }
    }

    /** Follows the events until those of all writes have arrived. They are the numbers from 1 on. */
    private long countEvents() {
        long seen = 0;
        try (RaftClient client = connect(servers)) {
            for (long after = 0; seen < last; ) {
                for (Published published : client.events(after).join()) {
                    after = published.index();
                    for (Bytes event : published.events()) {
                        assertThat(event.toUtf8()).isEqualTo(Long.toString(++seen));
                    }
                }
            }
        }
        return seen;
    }

    private void runClient(int number) {
        SplittableRandom random = new SplittableRandom(number);
        try (RaftClient client = connect(servers)) {
            Session session = open(client);
            for (int i = 0; !isOver; i++) {
                String key = "k" + random.nextInt(KEYS);
                if (random.nextBoolean()) {
                    String value = number + "-" + i;
                    await(recorder.command(
                            "client " + number,
                            Call.write(value).on(key),
                            () -> session.propose(Commands.set(key, Bytes.utf8(value)), PATIENCE),
                            result -> {
                                written.incrementAndGet();
                                return null;
                            }));
                } else {
                    await(recorder.query(
                            "client " + number,
                            Call.read().on(key),
                            () -> client.query(Queries.get(key), Consistency.LINEARIZABLE),
                            result -> Queries.value(result).map(Bytes::toUtf8).orElse(null)));
                }
                pause();
            }
        }
    }

    /** The recorder notes a failure. */
    private static void await(CompletableFuture<?> operation) {
        operation.handle((result, failure) -> true).join();
    }

    private static void pause() {
        CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS))
                .join();
    }
}
