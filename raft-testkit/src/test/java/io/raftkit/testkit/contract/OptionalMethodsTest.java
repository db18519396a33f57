package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A snapshot store need not have the optional methods, but those that it has must be right. */
class OptionalMethodsTest {
    private static final class WrongStore extends PlainSnapshotFiles implements Verifiable {
        private Bytes onHeapOnly = Bytes.EMPTY;

        WrongStore(Path directory) throws IOException {
            super(directory);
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

    @ParameterizedTest
    @CsvSource({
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
