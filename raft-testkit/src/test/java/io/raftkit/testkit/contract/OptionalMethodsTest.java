package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import io.raftkit.store.NonResumablePartial;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A snapshot store need not have the optional methods, but those that it has must be right. */
class OptionalMethodsTest {
    private static final class WrongStore extends PlainSnapshotFiles implements CheckpointStore, Verifiable {
        private final Path overwrittenInPlace;
        private Bytes onHeapOnly = Bytes.EMPTY;

        WrongStore(Path directory) throws IOException {
            super(directory);
            overwrittenInPlace = directory.resolve("checkpoint");
        }

        @Override
        public void saveCheckpoint(Capture content) throws IOException {
            try (OutputStream target = Files.newOutputStream(overwrittenInPlace)) {
                content.writeTo(target);
            }
        }

        @Override
        public Optional<InputStream> openCheckpoint() throws IOException {
            return Files.exists(overwrittenInPlace)
                    ? Optional.of(Files.newInputStream(overwrittenInPlace))
                    : Optional.empty();
        }

        @Override
        public void deleteCheckpoint() throws IOException {
            Files.deleteIfExists(overwrittenInPlace);
        }

        @Override
        public Bytes note() {
            return onHeapOnly;
        }

        @Override
        public void saveNote(Bytes note) {
            onHeapOnly = note;
        }

        @Override
        public void deleteBefore(long index) throws IOException {
            for (Path any : newestFirst()) {
                Files.delete(any);
            }
        }

        @Override
        public Verifier verifier() {
            return () -> {
                throw new IOException("the lock file has no checksum");
            };
        }
    }

    static final class Wrong extends BrokenSnapshotStoresTest.AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new WrongStore(directory);
        }
    }

    static final class Smallest extends SnapshotStoreContract {
        @TempDir
        Path directory;

        @Override
        protected SnapshotStore open() throws IOException {
            return new UnclaimedStoreTest.Unclaimed(new PlainSnapshotFiles(directory));
        }
    }

    static final class SmallestKilled extends SnapshotStoreKillContract {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new UnclaimedStoreTest.Unclaimed(new PlainSnapshotFiles(directory));
        }
    }

    static final class ReceivesWithoutResuming extends DirectorySnapshotStoreContract {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public Partial receive(Snapshot announced) throws IOException {
                    return new NonResumablePartial(announced, begin(announced.metadata()));
                }
            };
        }
    }

    @Test
    @Tag("full")
    void theSmallestStorePassesWithoutOverrides() {
        ContractRun run = ContractRun.of(Smallest.class);

        assertThat(run.failures()).isEmpty();
        assertThat(run.passed()).isGreaterThan(20);
    }

    @Test
    void inheritedDefaultsAreNamedAsNotChecked() {
        assertThat(ContractRun.gapsOf(Smallest.class, "whatWasReceivedIsGoneOnWith"))
                .contains("resuming a transfer");
        assertThat(ContractRun.gapsOf(SmallestKilled.class, "aStoreThatAnotherProcessUsesIsRefused"))
                .contains("takes no lock");
    }

    @Test
    void aStoreThatImplementsReceiveMustResume() {
        assertThat(ContractRun.of(ReceivesWithoutResuming.class, "whatWasReceivedIsGoneOnWith")
                        .complaints())
                .singleElement()
                .asString()
                .contains("continues where it stopped");
    }

    @ParameterizedTest
    @CsvSource({
        "theLastCheckpointIsKeptApartFromTheSnapshots, saveCheckpoint() is atomic",
        "aPowerFailureLeavesTheOldCheckpointOrTheNewOne, saveCheckpoint() is atomic",
        "theLastNoteIsKept, the last note that was saved",
        "snapshotsBeforeAnIndexAreDeleted, exactly the snapshots before the index",
        "aCommittedSnapshotIsTheLatestAndIsReadBackAsItWasWritten, no damage in an intact store"
    })
    void aWrongMethodFailsAndAMissingOneDoesNot(String check, String promise) {
        assertThat(ContractRun.of(Wrong.class, check).complaints())
                .singleElement()
                .asString()
                .contains(promise);
        assertThat(ContractRun.of(BrokenSnapshotStoresTest.Honest.class, check).failures())
                .isEmpty();
    }
}
