package io.raftkit;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Message;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.BareSnapshotStore;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The remote snapshot store of n3 fails when that node wants to restore a snapshot. */
class SnapshotOutageTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    enum Fault {
        NONE,
        OPEN,
        UNCHECKED,
        OPEN_AND_LIST,
        MISSING,
        UNLISTED,
        CORRUPT,
        STREAM
    }

    private final VirtualCluster cluster = new VirtualCluster();
    private Fault fault = Fault.NONE;
    private int attempts;
    private int copies;

    /** The number of the received copy that opens despite the fault; 0 for none. */
    private int intactCopy;

    private @Nullable Snapshot intact;

    /** The snapshots that members have offered on request. */
    private final List<Snapshot> offered = new ArrayList<>();

    /** The fault that begins when n3 opens a snapshot that a newer one has replaced; null for none. */
    private @Nullable Fault faultOfReplaced;

    /** The number of the one listing that fails, counted from the beginning of that fault. */
    private int failingListing;

    private int listingsUntilFailure;
    private boolean areElectionsLost;

    /** Makes the snapshots of n3 differ from the others', as the order of a hash map may. */
    private String padding = "";

    private final class Padded extends Text {
        @Override
        public Capture capture() {
            return Bytes.utf8(text() + padding)::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            super.restore(source);
            replace(text().strip());
        }
    }

    private final SnapshotStore remote = new BareSnapshotStore() {
        @Override
        public Partial receive(Snapshot announced) throws IOException {
            if (++copies == intactCopy) {
                intact = announced;
            }
            return super.receive(announced);
        }

        @Override
        public Optional<Snapshot> latest() throws IOException {
            if (--listingsUntilFailure == 0 || (attempts > 0 && fault == Fault.OPEN_AND_LIST)) {
                throw new IOException("status 503");
            }
            return attempts > 0 && fault == Fault.UNLISTED ? Optional.empty() : super.latest();
        }

        @Override
        public InputStream open(Snapshot snapshot) throws IOException {
            attempts++;
            if (faultOfReplaced != null && !super.latest().equals(Optional.of(snapshot))) {
                fault = faultOfReplaced;
                listingsUntilFailure = failingListing;
                faultOfReplaced = null;
            }
            InputStream truncated = SnapshotStore.verified(snapshot, InputStream.nullInputStream());
            return switch (snapshot.equals(intact) ? Fault.NONE : fault) {
                case NONE -> super.open(snapshot);
                case OPEN, OPEN_AND_LIST, UNLISTED -> throw new IOException("status 503");
                case UNCHECKED -> throw new IllegalStateException("status 503");
                case MISSING -> throw new IOException("cannot download it", new NoSuchFileException("snapshot"));
                case CORRUPT -> Bytes.wrap(truncated.readAllBytes()).asInputStream();
                case STREAM -> truncated;
            };
        }
    };

    @BeforeEach
    void begin() {
        IDS.forEach(this::start);
        cluster.awaitLeaderOtherThan("n3");
        write("a");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String id) {
        cluster.start(
                id,
                builder -> (id.equals("n3") ? builder.snapshots(remote).stateMachine(new Padded()) : builder)
                        .members(IDS.stream().map(VirtualCluster::endpoint).toList())
                        .transport(cluster.losing(id, this::isLost))
                        .config(RaftConfig.builder().trailingEntries(0).build()));
    }

    private boolean isLost(Message message) {
        if (message instanceof Message.StateOffer offer && offer.snapshot() != null) {
            offered.add(offer.snapshot());
        }
        return areElectionsLost && message instanceof Message.RequestPreVote;
    }

    private RaftNode n3() {
        return cluster.node("n3");
    }

    private void write(String text) {
        cluster.get(cluster.leader().propose(Bytes.utf8(text)));
        cluster.pass(ELECTION_TIMEOUT);
    }

    private void sendInSnapshot(String text) {
        cluster.network.disconnect(n3().id());
        write(text);
        List.of("n1", "n2").forEach(id -> cluster.get(cluster.node(id).snapshot()));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(3));
        cluster.network.connect(n3().id());
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(3));
    }

    private void assertWaitsAndThenHas(String text) {
        NodeHealth health = n3().health();
        assertThat(health.isLive()).isTrue();
        assertThat(health.isReady()).isFalse();
        assertThat(health.cause()).isEqualTo(NodeHealth.Cause.RESTORING);
        assertThat(health.reason()).contains("status 503");

        fault = Fault.NONE;

        cluster.await(() -> n3().health().isReady());
        assertThat(cluster.text(n3().query(Bytes.EMPTY))).isEqualTo(text);
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "UNCHECKED", "OPEN_AND_LIST"})
    void followerRetriesWithABackoff(Fault given) {
        fault = given;
        sendInSnapshot("b");
        for (int i = 0; i < 30; i++) {
            write("c");
        }

        assertThat(attempts).isBetween(5, 12);
        assertWaitsAndThenHas("ab" + "c".repeat(30));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void copyThatNeverOpensIsFetchedAgain(boolean isOfRebuild, boolean havePeersMovedOn) {
        fault = Fault.OPEN;
        intactCopy = 3;
        CompletableFuture<Long> rebuilt = CompletableFuture.completedFuture(0L);
        if (isOfRebuild) {
            write("b");
            rebuilt = n3().rebuildState(NodeId.of("n1"));
            cluster.await(() -> attempts > 0);
        } else {
            sendInSnapshot("b");
        }
        write("c");
        if (havePeersMovedOn) {
            List.of("n1", "n2").forEach(id -> cluster.get(cluster.node(id).snapshot()));
        }

        cluster.pass(Duration.ofSeconds(10));
        assertThat(copies).isOne();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(copies).isEqualTo(2);
        cluster.pass(Duration.ofSeconds(40));

        assertThat(n3().health().isReady()).isTrue();
        assertThat(cluster.text(n3().query(Bytes.EMPTY))).isEqualTo("abc");
        assertThat(rebuilt).isDone();
        cluster.pass(Duration.ofSeconds(70));
        assertThat(copies).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"OPEN, 4", "OPEN_AND_LIST, 1"})
    void longOutageFetchesWithABackoffAndNeverStopsTheNode(Fault given, int expectedCopies) {
        fault = given;
        sendInSnapshot("b");

        cluster.pass(Duration.ofMinutes(3));

        assertThat(copies).isEqualTo(expectedCopies);
        assertWaitsAndThenHas("ab");
    }

    @Test
    void ownSnapshotIsFetchedAgainFromTheOnlyPeerThatRuns() {
        cluster.get(n3().snapshot());
        cluster.stop("n3");
        fault = Fault.OPEN;
        intactCopy = 1;
        start("n3");
        cluster.stop("n1");

        cluster.pass(Duration.ofSeconds(70));

        assertThat(cluster.text(n3().query(Bytes.EMPTY))).isEqualTo("a");
    }

    @Test
    void otherBytesAtTheSameIndexAreNotFetchedButALaterSnapshotIs() {
        padding = " ";
        IDS.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        cluster.stop("n3");
        fault = Fault.OPEN;
        intactCopy = 1;
        start("n3");

        cluster.pass(Duration.ofSeconds(30));
        assertThat(n3().failure()).isEmpty();
        assertThat(copies).isZero();

        write("b");
        cluster.pass(Duration.ofSeconds(40));
        assertThat(copies).isOne();
        assertThat(cluster.text(n3().query(Bytes.EMPTY))).isEqualTo("ab");
    }

    /** Only a leader may supply such a snapshot, because the log must be reset with it. */
    @Test
    void copyThatIsAheadOfTheLogIsNotFetched() {
        cluster.get(n3().snapshot());
        cluster.stop("n3");
        write("b");
        cluster.get(cluster.node("n1").snapshot());
        areElectionsLost = true;
        cluster.stop("n2");
        cluster.await(() -> cluster.node("n1").status().leader() == null);
        fault = Fault.OPEN;
        intactCopy = 1;
        start("n3");

        cluster.pass(Duration.ofSeconds(70));
        assertThat(offered)
                .anyMatch(snapshot -> snapshot.index() > n3().status().lastIndex());
        assertThat(copies).isZero();

        areElectionsLost = false;
        assertWaitsAndThenHas("ab");
    }

    @Test
    void newerSnapshotReplacesTheOneThatWaits() {
        fault = Fault.OPEN;
        sendInSnapshot("b");
        sendInSnapshot("c");

        assertWaitsAndThenHas("abc");
    }

    @ParameterizedTest
    @CsvSource({"OPEN, 1", "OPEN, 2", "MISSING, 1", "MISSING, 2"})
    void failedListingDoesNotMakeAReplacedSnapshotLookLost(Fault given, int listing) {
        fault = Fault.OPEN;
        sendInSnapshot("b");
        intactCopy = 2;
        cluster.pass(Duration.ofSeconds(5));
        write("c");
        List.of("n1", "n2").forEach(id -> cluster.get(cluster.node(id).snapshot()));
        faultOfReplaced = given;
        failingListing = listing;

        cluster.pass(Duration.ofSeconds(40));

        assertThat(n3().failure()).isEmpty();
        assertThat(cluster.text(n3().query(Bytes.EMPTY))).isEqualTo("abc");
    }

    @Test
    void waitingNodeCanBeClosedAndWaitsAgainAtItsStart() {
        fault = Fault.OPEN;
        sendInSnapshot("b");

        cluster.stop("n3");
        start("n3");
        write("c");

        assertWaitsAndThenHas("abc");
    }

    @Test
    void waitingNodeDoesNotKeepTheLeadership() {
        fault = Fault.OPEN;
        sendInSnapshot("b");

        cluster.await(cluster.leader().administration().transferLeadership(n3().id())::isDone);
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(10));

        assertThat(cluster.events).anyMatch(event -> event.startsWith("n3 LEADER"));
        assertThat(cluster.leaderId()).isNotEqualTo("n3");
    }

    @Test
    void rebuildEndsAfterTheOutage() {
        fault = Fault.OPEN;
        CompletableFuture<Long> rebuilt = n3().rebuildState(NodeId.of("n1"));
        cluster.await(() -> attempts > 1);

        assertThat(rebuilt).isNotDone();
        assertWaitsAndThenHas("a");
        assertThat(rebuilt).isCompleted();
    }

    @Test
    void rebuildThatStoresOtherBytesAtTheSameIndexDoesNotStopTheNode() {
        padding = " ";
        IDS.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        cluster.stop("n3");
        fault = Fault.OPEN;
        start("n3");
        cluster.await(() -> attempts > 0 && n3().status().leader() != null);

        CompletableFuture<Long> rebuilt = n3().rebuildState(NodeId.of("n1"));
        cluster.pass(Duration.ofSeconds(10));

        assertThat(copies).isOne();
        assertThat(n3().failure()).isEmpty();
        assertWaitsAndThenHas("a");
        cluster.await(rebuilt::isDone);
        assertThat(rebuilt).isCompleted();
    }

    @ParameterizedTest
    @EnumSource(names = {"MISSING", "UNLISTED", "CORRUPT", "STREAM"})
    void lostSnapshotOrFailedRestoreStopsTheNode(Fault given) {
        fault = given;
        sendInSnapshot("b");

        assertThat(n3().failure()).containsInstanceOf(StorageException.class);
        assertThat(attempts).isOne();
    }
}
