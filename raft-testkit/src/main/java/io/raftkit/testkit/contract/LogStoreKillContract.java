package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a {@link LogStore} in files loses no acknowledged write when its process is killed. A child process
 * performs random writes, truncations, compactions and resets, and prints the number of each write that became durable.
 * The test kills it at a random moment and checks that all those writes are in the log. Then the next child continues.
 *
 * <p>Extend it in an integration test ({@code *IT}) with a constructor without arguments, because the child process
 * creates an instance, too. {@code -Draftkit.kills=1000} sets the number of kills; the default is 30.
 *
 * <p>The child inherits only these options of the test's JVM: {@code -D} (except for JMX), {@code --add-opens},
 * {@code --add-exports} and {@code --enable-*}. With Maven, put them in {@code argLine}: Surefire sets other properties
 * after the JVM has started.
 */
public abstract class LogStoreKillContract extends RunnerCheck {
    static final String NEEDED = "a killed process, and the lock against other processes: see LogStoreKillContract";
    static final String SYNCS = "syncs: unsynced data survives a kill, but not a power failure. "
            + "Make sure that a database is set to sync each commit";

    private static final int MAX_ROUNDS = 10;
    private static final int MAX_LIFETIME_MICROS = 300_000;

    @TempDir
    private Path parent;

    /** For subclasses, which implement {@link #open}. */
    protected LogStoreKillContract() {}

    /** Creates a store in {@code directory}, which exists; the test calls its {@code recover}. */
    protected abstract LogStore open(Path directory);

    @Override
    List<String> gapsOfContract() {
        return List.of(SYNCS);
    }

    @Test
    public final void nothingAcknowledgedIsLostWhenTheProcessIsKilled() throws Exception {
        Path directory = Files.createDirectory(parent.resolve("store"));
        Random lifetimes = new Random(7);
        LogModel log = LogModel.EMPTY;
        long acknowledged = 0;
        int kills = ChildProcess.kills();
        // On a busy machine some children are killed before their first write.
        for (int seed = 0; seed < kills || (acknowledged <= kills && seed < MAX_ROUNDS * kills); seed++) {
            WriterHistory history;
            try (ChildProcess child = new ChildProcess(LogWriterProcess.class, this, directory, seed)) {
                LogModel atStart = log.from(Long.parseLong(child.firstReport()));
                String last =
                        child.killAfter(lifetimes.nextInt(MAX_LIFETIME_MICROS)).orElse("0");
                history = new WriterHistory(atStart, seed, Long.parseLong(last));
            }
            log = verify(directory, history.check(), "after kill " + seed);
            acknowledged += history.acknowledged();
        }
        assertThat(acknowledged).as("writes that were acknowledged").isGreaterThan(kills);
    }

    /**
     * Finds a store that leaves one kind of write uncommitted until the next write. A kill at a random moment would
     * rarely fall between the two.
     */
    @Test
    void eachKindOfWriteSurvivesAKillDirectlyAfterIt() throws IOException {
        Path directory = Files.createDirectory(parent.resolve("store"));
        LogModel log = LogModel.EMPTY;
        Set<String> incarnations = new HashSet<>();
        for (int step = 0; step < LogWriterProcess.OneWrite.KINDS.size(); step++) {
            try (ChildProcess child = new ChildProcess(LogWriterProcess.OneWrite.class, this, directory, step)) {
                incarnations.add(child.firstReport());
            }
            LogOperation done = LogWriterProcess.OneWrite.KINDS.get(step);
            RecoveryCheck check = new RecoveryCheck(List.of(done.after(log)), List.of(log), 0);
            log = verify(directory, check, "after " + done + " and a kill");
        }
        assertThat(incarnations)
                .as("a store keeps its incarnation after a kill")
                .hasSize(1);
    }

    /**
     * This test kills no process. It is here because it needs real files: a store in a database cannot run the damage
     * tests of {@link DurableLogStoreContract}.
     */
    @Test
    void aDamagedEntryIsReported() throws IOException {
        Path directory = Files.createDirectory(parent.resolve("store"));
        LogStoreUnderTest log = new LogStoreUnderTest(() -> openOrRefuse(directory));
        try {
            var _ = log.open("a new store");
            for (long index = 1; index <= 5; index++) {
                Bytes payload = index == 2 ? MarkedBytes.CONTENT : Bytes.utf8("intact");
                LogEntry entry = LogEntry.of(new LogId(1, index), EntryType.COMMAND, index, payload);
                log.write(new HardState(1, null), LogWrite.NO_TRUNCATION, List.of(entry));
                log.runDiskLoop();
            }
            log.close();
            MarkedBytes.damageIn(directory);
            checkIntactOrRefused(log);
        } finally {
            log.closeQuietly();
        }
    }

    /**
     * Opens the store, and treats any failure as a refusal of the damaged log. A subclass may inspect the files in
     * {@link #open}, and so find the damage before the store does.
     */
    private LogStore openOrRefuse(Path directory) {
        try {
            return open(directory);
        } catch (AssertionError | RuntimeException e) {
            throw new StorageException("open() refuses " + directory, e);
        }
    }

    private static void checkIntactOrRefused(LogStoreUnderTest log) {
        try {
            var _ = log.open("a bit of entry 2 was flipped, and the store throws no StorageException");
        } catch (StorageException refused) {
            // The store has detected the damage.
        }
    }

    @Test
    public final void aDirectoryThatAnotherProcessUsesIsRefused() throws Exception {
        Path directory = Files.createDirectory(parent.resolve("store"));
        try (ChildProcess child = new ChildProcess(LogWriterProcess.class, this, directory, 1)) {
            child.firstReport();
            LogStore second = open(directory);
            assertThatThrownBy(
                            () -> second.recover(context()),
                            "a store whose directory another process uses is rejected: two writers would destroy "
                                    + "each other's log")
                    .isInstanceOf(StorageException.class);
            CrashableLogStore.closeQuietly(second);
            assertThat(child.isAlive()).as("the first process continues").isTrue();
        }
        try (LogStore next = open(directory)) {
            assertThat(next.recover(context()).incarnation()).isNotNull();
        }
    }

    private LogModel verify(Path directory, RecoveryCheck check, String when) {
        LogStore store = open(directory);
        try (store) {
            RecoveredLog recovered = store.recover(context());
            LogModel found = LogModel.read(store, recovered, when);
            return check.match(found).orElseThrow(() -> new AssertionError(when + ": " + check.explain(found)));
        } catch (StorageException e) {
            throw new AssertionError(when + ": a store must open without help after its process was killed", e);
        }
    }

    private static LogStore.Context context() {
        return new LogStore.Context(GroupId.DEFAULT, LogStoreUnderTest.SELF, new ManualEventLoop());
    }

    /**
     * The operations of a {@link LogWriterProcess}, recomputed from its initial log and its seed. {@code acknowledged}
     * is the number of writes that it reported as durable.
     */
    private record WriterHistory(LogModel log, long seed, long acknowledged) {
        private static final int MAX_REMEMBERED = 500;

        /** A check that accepts the log after the acknowledged writes, or after any write that was in flight. */
        RecoveryCheck check() {
            RandomLogOperations operations = new RandomLogOperations(new SplittableRandom(seed));
            Deque<LogModel> overwritten = new ArrayDeque<>();
            List<LogModel> allowed = new ArrayList<>();
            LogModel now = log;
            long compacted = log.base().index();
            for (long number = 0; number <= acknowledged + LogWriterProcess.IN_FLIGHT; ) {
                if (number < acknowledged) {
                    overwritten.add(now);
                } else {
                    allowed.add(now);
                }
                while (overwritten.size() > MAX_REMEMBERED) {
                    overwritten.remove();
                }
                LogOperation next = operations.next(now, compacted);
                while (next instanceof LogOperation.Compact compact) {
                    compacted = Math.max(compacted, compact.upTo().index());
                    next = operations.next(now, compacted);
                }
                if (number >= acknowledged) {
                    allowed.addAll(next.parts(now));
                }
                now = next.after(now);
                compacted = Math.max(compacted, now.base().index());
                number++;
            }
            return new RecoveryCheck(allowed, List.copyOf(overwritten), compacted);
        }
    }
}
