package io.raftkit.system.consumers;

import static io.raftkit.system.consumers.SampleInstances.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.cli.Main;
import io.raftkit.fixtures.Eventually;
import io.raftkit.system.consumers.SampleInstances.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Builds samples/spring-boot as a user does, which runs its test in memory, and then runs it as three processes. The
 * projects and their output stay in {@code target/spring-sample}.
 */
@Tag("full")
@Tag("packaging")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs kill -STOP")
@Tag("serial") // shares target/consumers
class SpringSampleIT {
    private static final Path SAMPLE = SeparateMaven.ROOT.resolve("samples/spring-boot");
    private static final Path DIRECTORY = Path.of("target/spring-sample").toAbsolutePath();
    private static final String[] ONLY_ENABLED = {"--management.endpoint.raftkit.enabled=true"};
    private static final Duration AT_LEAST = Duration.ofMillis(800);
    private static final Duration AT_MOST = Duration.ofSeconds(6);

    /** The times of a lock count from when it is taken, and the job reads the clock a little later. */
    private static final Duration UNTIL_FIRST_LINE = Duration.ofMillis(100);

    /** The manual adds an election to a gap, for which an attempt to lock waits this long. */
    private static final Duration ELECTION = Duration.ofSeconds(10);

    /** Runs with the sample's tests, because only they have Mockito. */
    private static final String MOCK_TEST = """
        package com.example.report;

        import static org.assertj.core.api.Assertions.assertThat;

        import io.raftkit.coordination.Coordination;
        import io.raftkit.coordination.spring.LeaderElection;
        import org.junit.jupiter.api.Test;
        import org.springframework.beans.factory.annotation.Autowired;
        import org.springframework.boot.test.context.SpringBootTest;
        import org.springframework.test.context.bean.override.mockito.MockitoBean;

        @SpringBootTest({"raftkit.coordination.in-memory=true", "raftkit.coordination.leadership=report"})
        class MockTest {
            @MockitoBean
            Coordination coordination;

            @Test
            void jobAndElectionTolerateAMock(@Autowired ReportApplication jobs, @Autowired LeaderElection election)
                    throws Exception {
                jobs.report();
                assertThat(election.isLeader()).isFalse();
            }
        }
        """;

    static List<String> versions() {
        return List.of("3.5.16", "4.2.1");
    }

    @BeforeAll
    static void build() throws Exception {
        if (Files.exists(DIRECTORY)) {
            try (Stream<Path> files = Files.walk(DIRECTORY)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        StringBuilder modules = new StringBuilder();
        for (String version : versions()) {
            copySample(version);
            modules.append("<module>").append(version).append("</module>");
        }
        SeparateMaven.write(DIRECTORY.resolve("pom.xml"), """
            <project xmlns="http://maven.apache.org/POM/4.0.0">
              <modelVersion>4.0.0</modelVersion>
              <groupId>com.example</groupId><artifactId>all</artifactId><version>1</version><packaging>pom</packaging>
              <modules>%s</modules>
            </project>
            """.formatted(modules));
        String printed = Consumers.maven().run(DIRECTORY, "package", "-DargLine=-XX:TieredStopAtLevel=1");
        assertThat(printed.lines().filter(line -> line.endsWith("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0")))
                .hasSameSizeAs(versions());
    }

    private static void copySample(String version) throws IOException {
        Path project = DIRECTORY.resolve(version);
        try (Stream<Path> files = Files.walk(SAMPLE.resolve("src"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                SeparateMaven.write(project.resolve(SAMPLE.relativize(file)), Files.readString(file));
            }
        }
        SeparateMaven.write(project.resolve("src/test/java/com/example/report/MockTest.java"), MOCK_TEST);
        String pom = Files.readString(SAMPLE.resolve("pom.xml"));
        assertThat(pom).contains("<version>" + SeparateMaven.version() + "</version>");
        SeparateMaven.write(
                project.resolve("pom.xml"),
                pom.replaceFirst("<version>.*</version>", "<version>" + version + "</version>")
                        .replace("<groupId>com.example<", "<groupId>com.example.boot" + version + "<"));
    }

    @ParameterizedTest(name = "Spring Boot {0}")
    @MethodSource("versions")
    void jobRunsOnceThroughARollingRestartAKillAndAPause(String version) throws Exception {
        Path project = DIRECTORY.resolve(version);
        try (SampleInstances instances = new SampleInstances(project.resolve("target/report-1.jar"), project)) {
            for (int instance : ALL) {
                instances.start(instance, instance == 2 ? ONLY_ENABLED : new String[0]);
            }
            for (int instance : ALL) {
                instances.awaitReady(instance);
            }
            instances.awaitRunAfter(Instant.now());
            actuatorShowsTheClusterAndChangesNothing(instances);
            raftkitShowsAndSavesTheCluster(instances, project.resolve("report.raft"));

            for (int instance : ALL) {
                instances.stop(instance);
                instances.start(instance, "--management.endpoint.raftkit.access=unrestricted");
                instances.awaitReady(instance);
            }
            Run killed = instances.awaitRunAfter(Instant.now());
            instances.kill(killed.instance());
            assertThat(gaps(instances.runs())).as("gaps of clean restarts").allMatch(gap -> gap.compareTo(AT_MOST) < 0);
            instances.start(killed.instance(), "--management.endpoint.raftkit.access=unrestricted");
            nextRunWaitsForTheLock(instances, killed);
            instances.awaitReady(killed.instance());

            Run paused = instances.awaitRunAfter(Instant.now());
            instances.signal("STOP", paused.instance());
            nextRunWaitsForTheLock(instances, paused);
            instances.signal("CONT", paused.instance());
            instances.awaitRunAfter(Instant.now().plusSeconds(2));

            assertThat(gaps(instances.runs())).allMatch(gap -> gap.compareTo(AT_LEAST.minus(UNTIL_FIRST_LINE)) >= 0);
            actuatorChangesTheClusterIfAllowed(instances);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void podsOfTheManifestPassTheirProbesAndFormACluster(@TempDir Path work) throws Exception {
        String jar = "target/report-1.jar";
        assertThat(SAMPLE.resolve("Dockerfile"))
                .content()
                .contains("COPY " + jar + " /opt/report.jar", "ENTRYPOINT [\"java\", \"-jar\", \"/opt/report.jar\"]");
        try (Pods pods = new Pods(SAMPLE.resolve("report.yaml"), work)) {
            assertThat(SAMPLE.resolve("src/main/resources/application.yaml"))
                    .content()
                    .contains("directory: " + pods.find("name: data, mountPath: (.*?)}"));
            for (int pod : Pods.ALL) {
                pods.start(
                        pod,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-jar",
                        DIRECTORY.resolve(versions().get(1)).resolve(jar).toString(),
                        pods.argument(),
                        "--server.address=" + pods.address(pod),
                        "--server.port=" + pods.httpPort,
                        "--raftkit.coordination.stateful-set.port=" + pods.raftPort,
                        "--raftkit.coordination.listen=" + pods.address(pod) + ":" + pods.raftPort,
                        "--raftkit.coordination.directory=" + pods.mount(pod, "data"));
            }
            pods.awaitProbes(0, "8080", "startup", "liveness");
            Files.createFile(pods.mount(0, "data").resolve(".init")); // as in the guide
            for (int pod : Pods.ALL) {
                pods.awaitProbes(pod, "8080", "startup", "liveness", "readiness");
                Eventually.holds(
                        "pod " + pod + " to serve",
                        () -> pods.get(pod, "/actuator/health/coordination").statusCode() == 200);
                assertThat(pods.get(pod, "/actuator/health").body()).doesNotContain("risk.");
            }
        }
    }

    private static void nextRunWaitsForTheLock(SampleInstances instances, Run hit) throws InterruptedException {
        Run next = instances.awaitRunAfter(hit.begin());
        if (instances.runs().contains(new Run(hit.instance(), hit.begin(), false))) { // else the signal came too late
            assertThat(Duration.between(hit.begin(), next.begin()))
                    .isBetween(AT_MOST.minus(UNTIL_FIRST_LINE), AT_MOST.plus(ELECTION));
        }
    }

    private static List<Duration> gaps(List<Run> runs) {
        return IntStream.range(1, runs.size())
                .mapToObj(next -> Duration.between(
                        runs.get(next - 1).begin(), runs.get(next).begin()))
                .toList();
    }

    private static void actuatorShowsTheClusterAndChangesNothing(SampleInstances instances) throws Exception {
        assertThat(instances.actuator(1, "raftkit", "").body()).contains("\"id\":\"n3\"", "\"lockCount\":");
        assertThat(instances.actuator(1, "health", "").body()).contains("\"coordination\":{\"status\":\"UP\"");
        assertThat(instances.actuator(1, "metrics", "").body()).contains("\"raftkit.");
        assertThat(instances
                        .actuator(1, "raftkit/remove", "{\"target\": \"n3\"}")
                        .statusCode())
                .isIn(404, 405);
        assertThat(instances
                        .actuator(2, "raftkit/remove", "{\"target\": \"n3\"}")
                        .statusCode())
                .isIn(404, 405);
        assertThat(instances.actuator(2, "raftkit", "").body()).contains("\"id\":\"n3\"");
    }

    private static void actuatorChangesTheClusterIfAllowed(SampleInstances instances) throws Exception {
        assertThat(instances.actuator(1, "raftkit", "").body())
                .contains("\"applicationVersion\":0", "\"supportedApplicationVersion\":0");
        assertThat(instances
                        .actuator(1, "raftkit/confirm", "{\"target\": \"0\"}")
                        .body())
                .isEqualTo("{\"applicationVersion\":0}");
        assertThat(instances
                        .actuator(1, "raftkit/confirm", "{\"target\": \"2\"}")
                        .statusCode())
                .isEqualTo(400);
        assertThat(instances
                        .actuator(1, "raftkit/remove", "{\"target\": \"n9\"}")
                        .body())
                .contains("n9 is not a member");
        assertThat(instances
                        .actuator(1, "raftkit/revoke", "{\"target\": \"lock/free\"}")
                        .body())
                .isEqualTo("{\"revoked\":0}");
        assertThat(instances
                        .actuator(1, "raftkit/transfer", "{\"target\": \"n2\"}")
                        .body())
                .isEqualTo("{\"leader\":\"n2\"}");
        assertThat(instances
                        .actuator(1, "raftkit/remove", "{\"target\": \"n9\"}")
                        .statusCode())
                .isEqualTo(400);
        assertThat(instances
                        .actuator(2, "raftkit/remove", "{\"target\": \"n3\"}")
                        .body())
                .isEqualTo("{\"removed\":\"n3\"}");
    }

    private static void raftkitShowsAndSavesTheCluster(SampleInstances instances, Path backup) {
        String server = "--server=" + instances.httpAddress(1);
        Eventually.holds(
                "all members are healthy", () -> Main.commandLine().execute("status", "--ignore-risks", server) == 0);
        assertThat(Main.commandLine().execute("backup", backup.toString(), server))
                .isZero();
    }
}
