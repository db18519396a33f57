package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.LogStoreUnderTest.SELF;
import static io.raftkit.testkit.contract.LogWorkload.entries;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Breaks the connection of a log store. The store may fail or reconnect, but must keep what it acknowledges. */
final class LogConnectionChecks {
    static final String NO_HOOK = "if the store has a connection, override breakStoreConnection()";

    private static final Guarantee KEEPS =
            new Guarantee("a store that has lost uncommitted changes with its connection does not acknowledge them");
    private static final Guarantee EXCLUSIVE =
            new Guarantee("a store does not reconnect after another process has opened its log");
    private static final Set<String> CHANGES = Set.of("hardState", "truncateAfter", "append", "reset", "sync");
    private static final List<LogOperation> SCRIPT = List.of(
            new LogOperation.Write(new LogWrite(new HardState(1, SELF), LogWrite.NO_TRUNCATION, entries(1, 1, 3))),
            new LogOperation.Write(new LogWrite(new HardState(2, NodeId.of("n2")), 2, entries(2, 3, 4))),
            new LogOperation.Write(voteFor("n3")),
            new LogOperation.Reset(new LogId(3, 9)));

    private final LogStoreContract test;

    LogConnectionChecks(LogStoreContract test) {
        this.test = test;
    }

    void run() throws Exception {
        checkTakeover();
        for (boolean reads : new boolean[] {false, true}) {
            int step = 0;
            while (new Trial(step, reads).run()) {
                step++;
            }
        }
    }

    private static LogWrite voteFor(String candidate) {
        return new LogWrite(new HardState(3, NodeId.of(candidate)), LogWrite.NO_TRUNCATION, List.of());
    }

    private void checkTakeover() throws Exception {
        Path directory = test.newDirectory();
        LogStoreUnderTest first = new LogStoreUnderTest(() -> test.open(directory));
        try {
            var _ = first.open("a new store");
            assumeTrue(test.breakStoreConnection(directory), NO_HOOK);
            try (LogStore second = test.open(directory)) {
                second.recover(new LogStore.Context(GroupId.DEFAULT, SELF, new ManualEventLoop()));
                second.write(voteFor("n2"));
            } catch (StorageException stillLocked) {
                return;
            }
            perform(first, new LogOperation.Write(voteFor("n3")));
            EXCLUSIVE.check(
                    !first.isAllDurable(),
                    "The other process voted for n2, and then this store acknowledged a vote for n3 in the same term");
        } finally {
            first.closeQuietly();
        }
    }

    private static void perform(LogStoreUnderTest log, LogOperation operation) {
        log.perform(operation);
        log.runDiskLoop();
        log.loop().passTime(); // a store may reconnect after a pause
    }

    /**
     * One run of {@link #SCRIPT}, in which the connection breaks at a given step. The run stops there, because a later
     * write would store a lost vote again and so hide the loss.
     */
    private final class Trial {
        private final Path directory = test.newDirectory();
        private final boolean reads;
        private int stepsLeft;
        private @Nullable String broken;
        private @Nullable Throwable failureOfHook;

        /**
         * Breaks the connection at {@code step}. If {@code reads} is true, a break directly before a call of the
         * {@link BlockingLog} is followed by a read.
         */
        Trial(int step, boolean reads) {
            this.stepsLeft = step;
            this.reads = reads;
        }

        /** Runs the script and checks the recovered log; returns false if the script ended before the break. */
        boolean run() {
            LogStoreUnderTest log = new LogStoreUnderTest(this::open);
            try {
                var _ = log.open("a new store");
                for (int i = 0; i < SCRIPT.size() && broken == null; i++) {
                    step("before write " + (i + 1));
                    perform(log, SCRIPT.get(i));
                }
                if (failureOfHook != null) {
                    throw new AssertionError("breakStoreConnection() fails", failureOfHook);
                }
                if (broken != null) {
                    checkRecovery(log);
                }
                return broken != null;
            } finally {
                log.closeQuietly();
            }
        }

        private void checkRecovery(LogStoreUnderTest log) {
            log.closeQuietly();
            try {
                var _ = log.open("after a restart");
            } catch (AssertionError | StorageException e) {
                throw KEEPS.violated("The connection broke " + broken, e);
            }
        }

        private LogStore open() {
            LogStore store = test.open(directory);
            BlockingLog log = Wrappers.blockingLogOf(store).orElse(null);
            if (log == null) {
                test.gapsOfAdapter.add("a connection that breaks within a write: for that, open() must return a"
                        + " BlockingLogStore, and the test must run on the class path");
                return store;
            }
            InvocationHandler breaking = (proxy, method, arguments) -> {
                if (CHANGES.contains(method.getName()) && step("before " + method.getName() + "()") && reads) {
                    read(log);
                }
                try {
                    return method.invoke(log, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getTargetException();
                }
            };
            Class<?>[] port = {BlockingLog.class};
            return new BlockingLogStore((BlockingLog) Proxy.newProxyInstance(port[0].getClassLoader(), port, breaking));
        }

        /** Counts a step, and breaks the connection if it is the chosen one; returns whether it did. */
        private boolean step(String where) {
            if (stepsLeft-- != 0) {
                return false;
            }
            broken = where;
            try {
                test.breakStoreConnection(directory);
            } catch (Exception | AssertionError e) {
                // Report this later. Thrown here, it would look like a failure of the store, which the check allows.
                failureOfHook = e;
            }
            return true;
        }

        private void read(BlockingLog log) {
            broken += ", and read() was called next";
            try {
                log.read(0, 1, 1);
            } catch (IOException | RuntimeException allowed) {
                // The store need not reconnect.
            }
        }
    }
}
