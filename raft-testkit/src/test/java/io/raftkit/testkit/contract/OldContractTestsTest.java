package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Message;
import io.raftkit.fixtures.OldTransport;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Transport;
import io.raftkit.testkit.contract.BrokenSnapshotStoresTest.AtFewPlaces;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Contract tests that users have written for 0.1.0 and 0.2.0 still pass. */
class OldContractTestsTest {
    private static final String EVERY_KIND = "messagesOfEveryKindArriveAsTheyWereSent";

    static final class FirstEncoding extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new OldTransport(super.create(self), 1, new ArrayList<>());
        }
    }

    static class SecondEncoding extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new OldTransport(super.create(self), 2, new ArrayList<>());
        }
    }

    static final class DeclaresUnknownMessages extends SecondEncoding {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                @Override
                public boolean knowsMessage(Message message) {
                    return true;
                }
            };
        }
    }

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

    @ParameterizedTest
    @ValueSource(classes = {FirstEncoding.class, SecondEncoding.class})
    void aTransportNeedsOnlyTheMessagesOfItsRelease(Class<?> contract) {
        assertThat(ContractRun.of(contract, EVERY_KIND)).isEqualTo(new ContractRun(1, List.of()));
    }

    @Test
    void aTransportMustCarryTheMessagesThatItDeclares() {
        assertThat(ContractRun.of(DeclaresUnknownMessages.class, EVERY_KIND).failures())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(classes = {ClaimsInOpen.class, HasNoClaim.class})
    @Tag("full")
    void aSnapshotStoreMayBeClaimedByItsTestOrNotAtAll(Class<?> contract) {
        ContractRun run = ContractRun.of(contract);

        assertThat(run.failures()).isEmpty();
        assertThat(run.passed()).isGreaterThan(20);
    }
}
