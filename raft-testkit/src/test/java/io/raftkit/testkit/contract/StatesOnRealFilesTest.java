package io.raftkit.testkit.contract;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract for durable state machines passes correct stores on real files, and fails broken ones. */
@Tag("full")
@Tag("rigs")
class StatesOnRealFilesTest {
    abstract static class OnRealFiles extends BrokenDurableStatesTest.OfTallies {
        @Override
        protected boolean usesRealFiles() {
            return true;
        }
    }

    static final class Compacts extends OnRealFiles {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new CompactingStore(directory);
        }
    }

    /**
     * Replaces a table by a new one again and again, on a thread of its own. It does not open without the table that
     * its manifest names, nor without a directory that is always empty.
     */
    static final class CompactingStore extends SavedStateMachine implements AutoCloseable {
        private final Thread compaction = new Thread(this::compact);
        private volatile boolean isOpen = true;
        private int table;

        CompactingStore(Path directory) throws IOException {
            super(new Tallies(), directory);
            if (Files.exists(directory.resolve("manifest"))) {
                table = Integer.parseInt(Files.readString(directory.resolve("manifest")));
                assertThat(directory.resolve("table" + table)).hasContent("rows");
                assertThat(directory.resolve("archive")).isDirectory();
            }
            Files.createDirectories(directory.resolve("archive"));
            compaction.start();
        }

        private void compact() {
            while (isOpen) {
                try {
                    Files.writeString(directory.resolve("table" + (table + 1)), "rows");
                    Path manifest = Files.writeString(directory.resolve("manifest.tmp"), String.valueOf(table + 1));
                    Files.move(manifest, directory.resolve("manifest"), ATOMIC_MOVE);
                    Files.deleteIfExists(directory.resolve("table" + table++));
                } catch (IOException e) {
                    assertThat(e).as("the directory is away: try again").isNotNull();
                }
                LockSupport.parkNanos(2_000_000);
            }
        }

        @Override
        public void close() throws IOException {
            isOpen = false;
            try {
                compaction.join();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }
    }

    /** Writes its buffer when that is full, with the position of the last commit. */
    static final class WritesPastItsCommits extends OnRealFiles {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                private int buffered;

                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    Bytes result = super.apply(context, command);
                    if (++buffered % 10_000 == 0) {
                        try {
                            save(position(), capture());
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }
                    return result;
                }

                @Override
                public boolean isCommitDue() {
                    return false;
                }
            };
        }
    }

    /** Its snapshots are its files, with the position in them. Only an orderly close removes a restored one. */
    static final class KeepsThePositionOfTheSender extends OnRealFiles {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new FileSendingStore(directory);
        }
    }

    static final class FileSendingStore extends SavedStateMachine implements AutoCloseable {
        private final Tallies tallies;
        private Bytes committed = Bytes.EMPTY;
        private boolean isRestored;

        FileSendingStore(Path directory) throws IOException {
            this(new Tallies(), directory);
        }

        private FileSendingStore(Tallies tallies, Path directory) throws IOException {
            super(tallies, directory);
            this.tallies = tallies;
        }

        @Override
        public Commit commit(Bytes next) {
            committed = next;
            isRestored = false;
            Capture state = tallies.capture();
            return () -> save(next, state);
        }

        @Override
        public Capture capture() {
            Bytes position = committed;
            Capture state = tallies.capture();
            return target -> target.write(content(position, state));
        }

        @Override
        public void restore(InputStream source) throws IOException {
            Bytes position = Bytes.wrap(source.readNBytes(new DataInputStream(source).readInt()));
            tallies.restore(source);
            save(position, tallies.capture());
            isRestored = true;
        }

        @Override
        public void close() throws IOException {
            if (isRestored) {
                Files.delete(directory.resolve("state"));
            }
        }
    }

    /** Has half a file while it reads a snapshot. */
    static final class RestoresInPlace extends OnRealFiles {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                @Override
                public void restore(InputStream source) throws IOException {
                    Files.write(directory.resolve("state"), new byte[2]);
                    super.restore(source);
                    Files.delete(directory.resolve("state"));
                }
            };
        }
    }

    /** Reports success although nothing was written. */
    static final class IgnoresFailures extends OnRealFiles {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new BrokenDurableStatesTest.IgnoresFailures().open(directory);
        }
    }

    static Stream<Arguments> broken() {
        String restore = "aCrashWhileAStateIsRestoredLeavesTheOldOneOrNone";
        return Stream.of(
                Arguments.of(WritesPastItsCommits.class, "manyCommandsWithoutACommitLeaveNoTrace", "not committed"),
                Arguments.of(KeepsThePositionOfTheSender.class, restore, "the position is 'after 24'"),
                Arguments.of(RestoresInPlace.class, restore, "a state opens after a crash"),
                Arguments.of(IgnoresFailures.class, "aCommitThatSucceedsIsDurableAlsoIfOthersFail", "the position is"));
    }

    @ParameterizedTest
    @MethodSource("broken")
    void aBrokenStoreFails(Class<?> contract, String check, String complaint) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains("Contract violated", complaint);
    }

    @Test
    void aStoreThatCompactsPassesAndSkipsNothing() {
        for (Method check : DurableStateMachineContract.class.getDeclaredMethods()) {
            if (check.isAnnotationPresent(Test.class)) {
                ContractRun run = ContractRun.of(Compacts.class, check.getName());
                assertThat(run.failures()).isEmpty();
                assertThat(run.passed()).as("%s has run", check.getName()).isEqualTo(1);
            }
        }
    }
}
