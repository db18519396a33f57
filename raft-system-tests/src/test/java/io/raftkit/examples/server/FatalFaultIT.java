package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.fixtures.Eventually;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A server that cannot use its data stops with the exit code that the manual names, and the others see it. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class FatalFaultIT {
    private static final Path PRLIMIT = Path.of("/usr/bin/prlimit");
    private static final int BROKEN = 3;
    private static final int OTHER = 1;
    private static final int KEYS = 60;
    private static final String VALUE = "x".repeat(10_000);

    @TempDir
    private Path directory;

    @Test
    void aServerThatCannotWriteItsLogStopsAndTheOthersReportThat() throws Throwable {
        assumeTrue(Files.isExecutable(PRLIMIT), "skipped, because this system has no prlimit");
        try (ServerCluster cluster = new ServerCluster(directory)) {
            cluster.startAll();
            assertFatal(cluster, () -> limitFilesOf(cluster.server(BROKEN)), "File too large");
        }
    }

    @Test
    void aServerMendsItsDamagedStateAndStopsOnlyIfItCanSetNoMoreAside() throws Throwable {
        try (ServerCluster cluster = new ServerCluster(directory)) {
            cluster.addArguments(BROKEN, "--state", "disk");
            cluster.startAll();
            for (int i = 0; i < KEYS; i++) {
                assertThat(cluster.put(OTHER, "key" + i, VALUE).statusCode()).isEqualTo(204);
            }
            assertThat(cluster.get(BROKEN, "/kv/key0").body()).isEqualTo(VALUE);
            assertThat(cluster.post(BROKEN, "/snapshot").statusCode()).isEqualTo(200); // commits the state
            cluster.stop(BROKEN); // empties the cache
            cluster.startAll();
            Path state = cluster.data(BROKEN).resolve("state");
            Path pages = state.resolve("pages");
            Executable damage = () -> Files.write(pages, new byte[(int) Files.size(pages)]);

            damage.execute();
            Eventually.holds("files that were set aside", () -> {
                cluster.tryPut(OTHER, "key" + cluster.nextNumber() % KEYS, VALUE);
                return Files.exists(state.resolve("damaged-1"));
            });
            Eventually.holds(
                    "a mended state",
                    () -> cluster.once(BROKEN, "GET", "/health/serving").statusCode() == 200);
            assertThat(cluster.get(BROKEN, "/kv/key0").body()).isEqualTo(VALUE);

            assertThat(cluster.post(BROKEN, "/snapshot").statusCode()).isEqualTo(200);
            cluster.stop(BROKEN);
            for (int number = 2; number <= 5; number++) {
                Files.createDirectory(state.resolve("damaged-" + number));
            }
            cluster.startAll();
            assertFatal(cluster, damage, "the state is damaged");
        }
    }

    private static void assertFatal(ServerCluster cluster, Executable fault, String message) throws Throwable {
        cluster.awaitConnection(OTHER, BROKEN, true);
        assertThat(isLive(cluster, BROKEN)).isTrue();

        fault.execute();
        long begun = System.nanoTime();
        Eventually.holds("a failed probe", () -> {
            cluster.tryPut(OTHER, "key" + cluster.nextNumber() % KEYS, VALUE); // may be lost with the broken server
            return !isLive(cluster, BROKEN);
        });
        cluster.awaitConnection(OTHER, BROKEN, false);
        System.out.printf("%s: in health and metrics after %d ms%n", message, (System.nanoTime() - begun) / 1_000_000);

        assertThat(cluster.server(BROKEN).awaitExit()).isEqualTo(1);
        assertThat(cluster.server(BROKEN).output()).contains(message);
        assertThat(isLive(cluster, OTHER)).isTrue();
    }

    private static boolean isLive(ServerCluster cluster, int id) {
        try {
            return cluster.once(id, "GET", "/health/live").statusCode() == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** Lets writes beyond the first 4 KiB of a file fail from now on. */
    private static void limitFilesOf(ServerProcess server) throws Exception {
        Process limit = new ProcessBuilder(PRLIMIT.toString(), "--pid", Long.toString(server.pid()), "--fsize=4096")
                .inheritIO()
                .start();
        assertThat(limit.waitFor()).isZero();
    }
}
