package io.raftkit.examples.ondisk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Jvm;
import io.raftkit.examples.ondisk.ScoresProcess.Moment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two nodes with their states on disk are killed again and again under load, at each {@link Moment} in turn. To set the
 * number of kills: {@code -Draftkit.kills=100}.
 */
@Tag("soak")
@Timeout(value = 3, unit = TimeUnit.HOURS) // for 1,000 kills; each process has its own limit
class KilledScoresIT {
    private static final int KILLS = Integer.getInteger("raftkit.kills", 10);
    private static final int TIMEOUT_SECONDS = 120;

    /** Starting a logger takes a good part of the life of a process. */
    private static final String NO_LOGGING = "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider";

    private final Random random = new Random();

    /** How long each call has taken when it last ended before its kill. */
    private final Map<Moment, Long> nanos = new EnumMap<>(Moment.class);

    private final Map<Moment, Integer> killsBeforeTheEnd = new EnumMap<>(Moment.class);
    private long acknowledged;

    @TempDir
    private Path directory;

    @Test
    void mapDbLosesAndRepeatsNothing() throws Exception {
        killAgainAndAgain("mapdb");
    }

    @Test
    void rocksDbLosesAndRepeatsNothing() throws Exception {
        killAgainAndAgain("rocksdb");
    }

    @Test
    void mvStoreLosesAndRepeatsNothing() throws Exception {
        killAgainAndAgain("mvstore");
    }

    private void killAgainAndAgain(String store) throws Exception {
        run(store, Moment.CAUGHT_UP); // founds the cluster
        List<Moment> moments = List.of(Moment.values());
        for (int kill = 1; kill <= KILLS; kill++) {
            run(store, moments.get(kill % moments.size()));
            if (kill % 10 == 0) {
                System.out.printf("%s: %d kills, %d commands%n", store, kill, acknowledged);
            }
        }
        run(store, Moment.CAUGHT_UP);
        assertThat(acknowledged).as("acknowledged commands").isGreaterThan(KILLS);
        System.out.printf("%s: kills before the end of their call: %s%n", store, killsBeforeTheEnd);
    }

    /** Runs a process, which checks what the one before has left, and kills it at some point of {@code moment}. */
    private void run(String store, Moment moment) throws Exception {
        List<String> command = Jvm.command(ScoresProcess.class, NO_LOGGING);
        command.addAll(List.of(store, directory.toString(), String.valueOf(acknowledged), moment.name()));
        Path errors = directory.resolve("errors");
        Process child =
                new ProcessBuilder(command).redirectError(errors.toFile()).start();
        try {
            killAfter(TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS), child);
            boolean wasReached = follow(child, moment);
            int exitCode = child.waitFor();
            assertThat(wasReached && exitCode != ScoresProcess.FAILED)
                    .as("a process that runs until %s (exit code %d): %s", moment, exitCode, Files.readString(errors))
                    .isTrue();
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    /** Reads the output to its end, and returns whether the moment has begun. */
    private boolean follow(Process child, Moment moment) throws IOException {
        boolean hasBegun = false;
        boolean hasEnded = false;
        try (BufferedReader output = new BufferedReader(new InputStreamReader(child.getInputStream(), UTF_8))) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(ScoresProcess.ACKNOWLEDGED)) {
                    acknowledged = Math.max(acknowledged, number(line));
                } else if (line.equals(ScoresProcess.BEGINS)) {
                    hasBegun = true;
                    killAfter(random.nextLong(1 + nanos.getOrDefault(moment, moment.usualNanos)), child);
                } else if (line.startsWith(ScoresProcess.ENDS)) {
                    hasEnded = true;
                    nanos.put(moment, number(line));
                }
            }
        }
        killsBeforeTheEnd.merge(moment, hasEnded ? 0 : 1, Integer::sum);
        return hasBegun;
    }

    private static long number(String line) {
        return Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
    }

    /** Sends SIGKILL. The handle keeps the output open, which must be read. */
    private static void killAfter(long nanos, Process child) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(child.toHandle()::destroyForcibly);
    }
}
