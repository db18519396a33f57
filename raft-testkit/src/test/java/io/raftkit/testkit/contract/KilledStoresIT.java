package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The kill contracts find stores that commit late or leak, and pass correct ones that log to standard output. */
@Tag("full")
class KilledStoresIT {
    private static final String AFTER_WRITE = "eachKindOfWriteSurvivesAKillDirectlyAfterIt";
    private static final String AFTER_COMMIT = "aSnapshotSurvivesAKillDirectlyAfterItsCommit";
    private static final String OLD_PIECES = "thePiecesOfOldAndAbortedSnapshotsAreDeleted";

    static final class LogThatPrints extends LogStoreKillContract {
        @Override
        protected LogStore open(Path directory) {
            System.out.print("Pool started.\n12.\nA line without an end");
            return new FlawedStore(directory, Flaw.NONE);
        }
    }

    static final class SnapshotsThatPrint extends SnapshotStoreKillContract {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            System.out.println("Pool started.");
            return new PlainSnapshotFiles(directory);
        }
    }

    static final class ForgetfulLog extends LogStoreKillContract {
        @Override
        protected LogStore open(Path directory) {
            return new MemoryLogStore();
        }
    }

    /** Like a transaction that only close() commits: the next start rolls it back. */
    static final class CommitsAtClose extends SnapshotStoreKillContract {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            Path transaction = directory.resolve("transaction");
            return new PlainSnapshotFiles(directory) {
                @Override
                void lock() throws IOException {
                    if (Files.deleteIfExists(transaction)) {
                        Files.delete(newestFirst().get(0));
                    }
                }

                @Override
                void publish(Path temporary, Snapshot snapshot) throws IOException {
                    super.publish(temporary, snapshot);
                    Files.writeString(transaction, "open");
                }

                @Override
                void unlock() throws IOException {
                    Files.deleteIfExists(transaction);
                }
            };
        }
    }

    private static SnapshotStore keepingOldPieces(Path directory) throws IOException {
        return new PlainSnapshotFiles(directory) {
            @Override
            void publish(Path temporary, Snapshot snapshot) throws IOException {
                Files.copy(temporary, directory.resolve(UUID.randomUUID() + ".piece"));
                super.publish(temporary, snapshot);
            }
        };
    }

    static final class KeepsOldPieces extends SnapshotStoreKillContract {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return keepingOldPieces(directory);
        }
    }

    static final class KeepsOldFiles extends BrokenSnapshotStoresTest.AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return keepingOldPieces(directory);
        }
    }

    static final class KeepsPiecesAfterAKill extends SnapshotStoreKillContract {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                boolean isBeingWritten(Path file) {
                    return true;
                }
            };
        }
    }

    static Stream<Arguments> brokenOnes() {
        return Stream.of(
                Arguments.of(ForgetfulLog.class, AFTER_WRITE, "an acknowledged term and vote is lost"),
                Arguments.of(CommitsAtClose.class, AFTER_COMMIT, "as soon as commit() has returned"),
                Arguments.of(KeepsOldPieces.class, OLD_PIECES, "deletes all pieces"),
                Arguments.of(KeepsOldFiles.class, "whatAnAttemptLeftBehindGoesWithTheNext", "deletes all pieces"));
    }

    @ParameterizedTest
    @MethodSource("brokenOnes")
    void theCheckNamesThePromiseThatIsBroken(Class<?> contract, String check, String promise) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains(promise);
    }

    @Test
    void correctStoresPassAlthoughTheyPrint() {
        assertThat(List.of(
                        ContractRun.of(LogThatPrints.class, AFTER_WRITE),
                        ContractRun.of(SnapshotsThatPrint.class, AFTER_COMMIT),
                        ContractRun.of(SnapshotsThatPrint.class, OLD_PIECES)))
                .containsOnly(new ContractRun(1, List.of()));
    }

    @Test
    @Tag("soak")
    void piecesThatOnlyAKillLeavesAreFound() {
        theCheckNamesThePromiseThatIsBroken(
                KeepsPiecesAfterAKill.class, "thePiecesThatAKilledProcessLeftAreDeleted", "deletes all pieces");
    }
}
