package io.raftkit.system.steady;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.client.RaftClient;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.server.Backups;
import io.raftkit.system.steady.ObservedServer.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three servers at half their capacity for an hour, or for example for {@code -Draftkit.life=10m}. Each cycle of
 * about a minute has a backup, a handover, and a kill and restart of n3, which leads before every third kill. n1 and n2
 * never restart. A failed run keeps its directory, with the logs of the servers.
 */
@Tag("soak")
@Tag("life") // a stage of its own
@Tag("serial")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "counts file descriptors")
class OrdinaryLifeIT {
    private static final Duration DURATION = Duration.parse("PT" + System.getProperty("raftkit.life", "1h"));
    private static final long CYCLES = Series.SIXTHS * Math.max(1, DURATION.toMinutes() / Series.SIXTHS);
    private static final Duration STEP = DURATION.dividedBy(4 * CYCLES);

    /** The alarms that each event explains. */
    private static final String NOTHING = "";

    private static final String ELECTION = "n. (NO_LEADER|NO_QUORUM|BEHIND): .*";
    private static final String START = ELECTION + "|n. NOT_A_MEMBER: .*";
    private static final String KILL =
            "n3 (NO_LEADER|NO_QUORUM|BEHIND|RESTORING): .*|n[12] VOTER_GONE: the voter n3 .*";

    private final Path root;
    private final Deployment deployment;
    private final List<ServerProcess> servers;
    private final List<String> falseAlarms = new ArrayList<>();
    private long stepEnd;
    private long handovers;

    OrdinaryLifeIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root) {
        this.root = root;
        this.deployment = new Deployment(root);
        this.servers = deployment.servers;
    }

    @AfterEach
    void killServers() {
        deployment.close();
    }

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS) // the default is shorter than the run
    void resourcesLevelOffWithoutALostWriteOrAFalseAlarm() throws Exception {
        System.out.println(CYCLES + " cycles in " + DURATION + "; data and logs are in " + root);
        deployment.start();
        servers.forEach(server -> server.awaitApplied(1));
        awaitNoAlarm(START);
        try (Writers writers = new Writers(deployment)) {
            writers.start();
            writers.limitTo(capacity(writers) / 2);
            System.out.println("samples: "
                    + Stream.of(Resource.values()).map(each -> each.label).collect(Collectors.joining("; ")));
            stepEnd = System.nanoTime();
            for (int cycle = 1; cycle <= CYCLES; cycle++) {
                runCycle(cycle, writers);
            }
            printTable();
            String expected = writers.finish();
            for (ServerProcess server : servers) {
                server.awaitApplied(writers.lastIndex.get());
                assertThat(server.ask(Request.STATE))
                        .as("state of %s", server.id)
                        .isEqualTo(expected);
            }
            System.out.printf("all servers have the %,d acknowledged writes%n", writers.acknowledged.get());
        }
        checkRun();
    }

    /** Writes a second without a limit, in the second of two periods. The first is the warm-up. */
    private static double capacity(Writers writers) throws Exception {
        long seconds = Math.max(10, Math.min(30, DURATION.toMinutes()));
        TimeUnit.SECONDS.sleep(seconds);
        long before = writers.acknowledged.get();
        TimeUnit.SECONDS.sleep(seconds);
        double capacity = (double) (writers.acknowledged.get() - before) / seconds;
        writers.requireNoFailure();
        assertThat(capacity).as("writes a second").isPositive();
        System.out.printf("capacity: %,.0f writes/s%n", capacity);
        return capacity;
    }

    private void runCycle(int cycle, Writers writers) throws Exception {
        long begin = System.nanoTime();
        long before = writers.acknowledged.get();
        try (RaftClient operator = deployment.connect("admin")) {
            backUp(operator, writers.lastIndex.get());
            finishStep(servers);
            awaitNoAlarm(NOTHING);
            handOver(operator, servers.get(cycle % servers.size()).id);
            finishStep(servers);
        }
        killAndRestart(writers);
        finishStep(servers);
        awaitNoAlarm(NOTHING);
        writers.requireNoFailure();
        System.out.printf(
                "cycle %d of %d: %,.0f writes/s; %d sessions and %d handovers so far; %s%n",
                cycle,
                CYCLES,
                (writers.acknowledged.get() - before) * 1e9 / (System.nanoTime() - begin),
                writers.sessions.get(),
                handovers,
                servers.stream().map(ServerProcess::lastSample).collect(Collectors.joining(" ")));
    }

    private void finishStep(List<ServerProcess> running) throws InterruptedException {
        stepEnd += STEP.toNanos();
        TimeUnit.NANOSECONDS.sleep(stepEnd - System.nanoTime());
        running.forEach(ServerProcess::sample);
    }

    private void backUp(RaftClient operator, long acknowledgedIndex) throws IOException {
        Path file = root.resolve("backup");
        Snapshot saved = Backups.save(operator.administration(), file, (done, total) -> {});
        assertThat(saved.metadata().lastIncluded().index())
                .as("last entry of a backup")
                .isGreaterThanOrEqualTo(acknowledgedIndex);
        Files.delete(file);
    }

    private void handOver(RaftClient operator, NodeId target) throws InterruptedException {
        if (leads(target)) {
            return;
        }
        try {
            operator.administration().transferLeadership(target).get();
            Eventually.holds(
                    "a leader after the handover", () -> servers.stream().anyMatch(each -> leads(each.id)));
            handovers++;
        } catch (ExecutionException e) {
            // The documented outcome if the target is paused for an election timeout.
            assertThat(e).hasCauseInstanceOf(UnreachableException.class);
            System.out.println("no handover to " + target + ": " + e.getMessage());
        }
        awaitNoAlarm(ELECTION);
    }

    private boolean leads(NodeId id) {
        return servers.stream().allMatch(server -> server.ask(Request.LEADER).equals(id.value()));
    }

    private void killAndRestart(Writers writers) throws Exception {
        ServerProcess victim = servers.get(2);
        assertThat(Long.parseLong(victim.ask(Request.OPEN_SESSION))).isPositive();
        awaitNoAlarm(NOTHING);
        String explained = leads(victim.id) ? KILL + "|" + ELECTION : KILL;
        victim.kill();
        finishStep(servers.subList(0, 2));
        victim.restart();
        victim.awaitApplied(writers.lastIndex.get());
        victim.awaitApplied(writers.lastIndex.get()); // the writes during its start
        awaitNoAlarm(explained);
    }

    /** Waits until all alarms have ended. Those since the last call are false, unless they match {@code explained}. */
    private void awaitNoAlarm(String explained) {
        Set<String> kinds = new HashSet<>();
        Eventually.holds("the end of the alarms that are printed above", () -> {
            List<String> alarms =
                    servers.stream().flatMap(ServerProcess::takeAlarms).toList();
            for (String alarm : alarms) {
                if (kinds.add(alarm.substring(0, alarm.indexOf(':')))) {
                    boolean isFalse = !alarm.matches(explained);
                    System.out.println((isFalse ? "  FALSE ALARM " : "  expected: ") + alarm);
                    if (isFalse) {
                        falseAlarms.add(alarm);
                    }
                }
            }
            return alarms.isEmpty();
        });
    }

    private void printTable() {
        System.out.println("| server | median (range) of | first sixth | third sixth | last sixth |");
        System.out.println("| --- | --- | ---: | ---: | ---: |");
        for (ServerProcess server : servers) {
            for (Resource resource : Resource.values()) {
                Series series = server.series(resource);
                System.out.printf(
                        "| %s | %s | %s | %s | %s |%n",
                        server.id,
                        resource.label,
                        series.describe(1),
                        series.describe(3),
                        series.describe(Series.SIXTHS));
            }
        }
    }

    private void checkRun() throws IOException {
        SoftAssertions all = new SoftAssertions();
        all.assertThat(falseAlarms).as("alarms without a cause").isEmpty();
        all.assertThat(handovers).as("handovers").isGreaterThanOrEqualTo(CYCLES / 2);
        for (ServerProcess server : servers) {
            for (Resource resource : Resource.values()) {
                all.assertThat(server.series(resource).levelsOff(resource.tolerance))
                        .as("%s of %s levels off", resource, server.id)
                        .isTrue();
            }
            List<String> log = Files.readAllLines(server.log, StandardCharsets.ISO_8859_1);
            all.assertThat(log.stream().anyMatch(line -> line.contains(" INFO ")))
                    .as("%s logs", server.id)
                    .isTrue();
            all.assertThat(log.stream().filter(line -> line.contains(" ERROR ") || line.startsWith("Exception in")))
                    .as("errors in %s", server.log)
                    .isEmpty();
            List<String> warnings =
                    log.stream().filter(line -> line.contains(" WARN ")).toList();
            System.out.println(server.id + " logged " + warnings.size() + " warnings, of these kinds:");
            warnings.stream()
                    .map(line -> line.substring(line.indexOf(": ") + 1).replaceAll("\\b\\d+", "N"))
                    .distinct()
                    .forEach(System.out::println);
        }
        all.assertAll();
    }
}
