package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.contract.BrokenSnapshotStoresTest.AtFewPlaces;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot store need not implement {@code claim}, and its test must leave that call to the contract. */
class UnclaimedStoreTest {
    static final class ClaimsInOpen extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            SnapshotStore store = new PlainSnapshotFiles(directory);
            try {
                store.claim(GroupId.DEFAULT, NodeId.of("mine"));
            } catch (IOException | RuntimeException e) {
                store.close();
                throw e;
            }
            return store;
        }
    }

    static final class HasNoClaim extends AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new Unclaimed(new PlainSnapshotFiles(directory));
        }
    }

    record Unclaimed(SnapshotStore store) implements SnapshotStore {
        @Override
        public Writer begin(SnapshotMetadata metadata) throws IOException {
            return store.begin(metadata);
        }

        @Override
        public Optional<Snapshot> latest() throws IOException {
            return store.latest();
        }

        @Override
        public InputStream open(Snapshot snapshot) throws IOException {
            return store.open(snapshot);
        }

        @Override
        public void close() {
            store.close();
        }
    }

    @Test
    @Tag("full")
    @Tag("rigs")
    void aStoreWithoutClaimPasses() {
        ContractRun run = ContractRun.of(HasNoClaim.class);

        assertThat(run.failures()).isEmpty();
        assertThat(run.passed()).isGreaterThan(20);
    }

    @Test
    void aTestThatClaimsItsStoreIsToldNotTo() {
        ContractRun run = ContractRun.of(ClaimsInOpen.class, "aStoreAlwaysGivesTheSameAnswerWhetherItIsDurable");

        assertThat(run.failures()).singleElement().asString().contains("open() must not call it");
    }
}
