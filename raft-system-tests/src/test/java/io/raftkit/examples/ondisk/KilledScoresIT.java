package io.raftkit.examples.ondisk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Jvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node with its state on disk is killed again and again while clients write. To set the number of kills: {@code
 * -Draftkit.kills=1000}.
 */
@Tag("full")
class KilledScoresIT {
    private static final int KILLS = Integer.getInteger("raftkit.kills", 10);
    private static final int MAX_LIFETIME_MILLIS = 400;
    private static final int CHECKED_EACH_TIME = 2;
    private static final int TIMEOUT_SECONDS = 120;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"mapdb", "mvstore"})
    @Timeout(value = 3, unit = TimeUnit.HOURS) // for 1,000 kills; each process has its own limit
    void eachAcknowledgedCommandIsAppliedOnceWhenTheProcessIsKilled(String store) throws Exception {
        Path acknowledged = Files.createFile(directory.resolve("acknowledged"));
        Random lifetimes = new Random();
        long total = 0;
        for (int kill = 0; kill < KILLS; kill++) {
            int last = runUntilKilled(store, CHECKED_EACH_TIME, lifetimes.nextInt(MAX_LIFETIME_MILLIS));
            Files.writeString(acknowledged, last + "\n", StandardOpenOption.APPEND);
            total += last;
        }
        runUntilKilled(store, KILLS, 0);
        assertThat(total).as("acknowledged commands").isGreaterThan(KILLS);
        System.out.printf("%s: %d kills, %d commands%n", store, KILLS, total);
    }

    /** Returns the number of the last command that was acknowledged. */
    private int runUntilKilled(String store, int processesToCheck, int lifetimeMillis) throws Exception {
        List<String> command = Jvm.command(ScoresProcess.class);
        command.addAll(List.of(store, directory.toString(), String.valueOf(processesToCheck)));
        Process child = new ProcessBuilder(command)
                .redirectError(directory.resolve("errors").toFile())
                .start();
        int last = 0;
        try (BufferedReader output = new BufferedReader(new InputStreamReader(child.getInputStream(), UTF_8))) {
            awaitReady(child, output);
            CompletableFuture.delayedExecutor(lifetimeMillis, TimeUnit.MILLISECONDS)
                    .execute(child.toHandle()::destroyForcibly); // keeps the output, which must be read
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                last = line.matches("[0-9]+") ? Math.max(last, Integer.parseInt(line)) : last; // or a line of the log
            }
        } finally {
            child.destroyForcibly().waitFor();
        }
        return last;
    }

    private void awaitReady(Process child, BufferedReader output) throws IOException {
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(child.toHandle()::destroyForcibly);
        String line = output.readLine();
        while (line != null && !line.equals(ScoresProcess.READY)) {
            line = output.readLine(); // of the log
        }
        assertThat(line)
                .as("the process finds all commands: " + Files.readString(directory.resolve("errors")))
                .isEqualTo(ScoresProcess.READY);
    }
}
