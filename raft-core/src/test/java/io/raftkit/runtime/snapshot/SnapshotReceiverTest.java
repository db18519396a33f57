package io.raftkit.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotChunk;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.SingleNode;
import io.raftkit.runtime.node.GroupWatch;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Transport;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Which snapshot a follower fetches, and how often, when the leader repeats its offers. */
class SnapshotReceiverTest {
    private static final NodeId LEADER = NodeId.of("n2");
    private static final NodeId FOLLOWER = NodeId.of("n3");
    private static final Incarnation INCARNATION = new Incarnation(new UUID(1, 2));
    private static final Bytes STATE = Bytes.utf8("0123456789");

    private final VirtualLoop loop = new VirtualLoop();
    private final Store store = new Store();
    private final List<Long> requestedOffsets = new ArrayList<>();
    private final List<NodeId> sources = new ArrayList<>();
    private SnapshotReceiver receiver = started();

    /** Counts the downloads, and can be full. */
    private static final class Store implements SnapshotStore {
        private final MemorySnapshotStore snapshots = new MemorySnapshotStore();
        private final List<String> begun = new ArrayList<>();
        private boolean isFull;

        @Override
        public Writer begin(SnapshotMetadata metadata) throws IOException {
            return snapshots.begin(metadata);
        }

        @Override
        public Partial receive(Snapshot announced) throws IOException {
            begun.add(announced.lastIncluded().toString());
            if (isFull) {
                throw new IOException("No space left on device");
            }
            Partial partial = snapshots.receive(announced);
            begun.set(begun.size() - 1, announced.lastIncluded() + " from byte " + partial.received());
            return partial;
        }

        @Override
        public Optional<Snapshot> incomplete() throws IOException {
            return snapshots.incomplete();
        }

        @Override
        public Optional<Snapshot> latest() throws IOException {
            return snapshots.latest();
        }

        @Override
        public InputStream open(Snapshot snapshot) throws IOException {
            return snapshots.open(snapshot);
        }

        @Override
        public void close() {
            snapshots.close();
        }
    }

    /** Records the requests for pieces. */
    private final class Requests implements Transport {
        @Override
        public void send(NodeId to, Envelope envelope) {
            if (envelope.message() instanceof Message.FetchSnapshot request && request.length() > 0) {
                requestedOffsets.add(request.offset());
                sources.add(to);
            }
        }

        @Override
        public void start(Local local, Receiver unused) {}

        @Override
        public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {}

        @Override
        public void close() {}
    }

    private SnapshotReceiver started() {
        NodeSettings settings = SingleNode.settings();
        NodeLoops loops = new NodeLoops(loop, new MemoryNetwork().transport(settings.self()), settings);
        PreStartServices parts = PreStartServices.create(settings, NodeListener.NONE, loop, GroupWatch.STANDALONE);
        return new SnapshotReceiver(
                new RecoveredLog.Scan(INCARNATION, LogId.ZERO).finish(),
                store,
                loops,
                settings,
                new Peers(new Requests(), settings),
                new Inbox(loops, parts.lifecycle(), parts.measurements(), settings),
                parts.lifecycle(),
                new ConditionTracker(settings, store),
                parts.reporter());
    }

    /** A snapshot that ends at {@code index}. */
    private static Snapshot snapshot(long index) throws IOException {
        Configuration alone = Configuration.bootstrap(List.of(new Member(LEADER, "n2", INCARNATION)));
        try (SnapshotStore.Writer writer =
                new MemorySnapshotStore().begin(new SnapshotMetadata(new LogId(1, index), 1, alone, 0))) {
            STATE.writeTo(writer.output());
            return writer.commit();
        }
    }

    /** The leader offers its snapshot; its log begins at {@code firstIndex}. */
    private void offers(Snapshot snapshot, long firstIndex) {
        receiver.onOffer(new Effect.FetchSnapshot(LEADER, new Message.InstallSnapshot(1, snapshot, firstIndex)), 0);
    }

    private void sends(Snapshot snapshot, int from, int to) {
        receiver.onPiece(
                LEADER,
                new Message.SnapshotPiece(new SnapshotChunk(snapshot.id(), from, STATE.slice(from, to - from))));
    }

    @Test
    void aMissingPieceIsRequestedAgainOnceAsSoonAsALaterOneArrives() throws IOException {
        Snapshot offered = snapshot(10);
        offers(offered, 11);
        sends(offered, 0, 0);
        sends(offered, 0, 2);
        sends(offered, 4, 6);
        sends(offered, 6, 8);
        loop.run();
        assertThat(requestedOffsets).containsExactly(0L, 2L);
    }

    /** Begins a download from the leader, whose only piece does not arrive. */
    private Snapshot requestedFromLeader() throws IOException {
        Snapshot offered = snapshot(10);
        offers(offered, 11);
        sends(offered, 0, 0);
        loop.run();
        return offered;
    }

    private void followerHolds(Snapshot snapshot) {
        receiver.onPiece(FOLLOWER, new Message.SnapshotPiece(new SnapshotChunk(snapshot.id(), 0, Bytes.EMPTY)));
        loop.run();
    }

    private void timeoutPasses(Snapshot offered) {
        loop.pass(RaftConfig.DEFAULTS.electionTimeout());
        offers(offered, 11);
        loop.run();
    }

    @Test
    void latePiecesAreRequestedAgainOnlyWhenTheEmptyPieceAfterThemArrives() throws IOException {
        Snapshot offered = requestedFromLeader();
        timeoutPasses(offered);
        sends(offered, 0, 0);
        loop.run();
        assertThat(sources).containsExactly(LEADER);
        sends(offered, 10, 10);
        sends(offered, 10, 10);
        loop.run();
        assertThat(sources).containsExactly(LEADER, LEADER);
    }

    @Test
    void aSourceThatAnswersButCannotReadIsReplaced() throws IOException {
        Snapshot offered = requestedFromLeader();
        followerHolds(offered);
        timeoutPasses(offered);
        sends(offered, 10, 10);
        loop.run();
        assertThat(sources).containsExactly(LEADER, FOLLOWER);
    }

    @Test
    void aSourceIsReplacedAtOnceWhenItsConnectionCloses() throws IOException {
        followerHolds(requestedFromLeader());
        assertThat(sources).containsExactly(LEADER);
        receiver.disconnected(LEADER);
        loop.run();
        assertThat(sources).containsExactly(LEADER, FOLLOWER);
    }

    @Test
    void aSilentSourceIsReplacedAfterFourElectionTimeouts() throws IOException {
        Snapshot offered = requestedFromLeader();
        for (int i = 0; i < 4; i++) {
            assertThat(sources).containsExactly(LEADER);
            timeoutPasses(offered);
            followerHolds(offered);
        }
        assertThat(sources).containsExactly(LEADER, FOLLOWER);
    }

    @Test
    void piecesThatOvertakeOthersNeedNotBeSentAgain() throws IOException {
        Snapshot offered = snapshot(10);
        offers(offered, 11);
        sends(offered, 8, 10);
        sends(offered, 2, 4);
        sends(offered, 4, 8);
        sends(offered, 2, 4);
        sends(offered, 0, 2);
        loop.pass();
        assertThat(store.latest()).contains(offered);
    }

    @Test
    void anOfferThatArrivesWhileTheLastPieceIsStoredBeginsNoSecondDownload() throws IOException {
        Snapshot offered = snapshot(10);
        offers(offered, 11);
        sends(offered, 0, 10);
        offers(offered, 11);
        loop.pass();
        offers(offered, 11);
        loop.pass();
        assertThat(store.begun).containsExactly("10@1 from byte 0");
        assertThat(store.latest()).contains(offered);
    }

    @Test
    void aDownloadContinuesAfterARestartAlthoughTheLeaderHasANewerSnapshot() throws IOException {
        Snapshot first = snapshot(10);
        offers(first, 5);
        sends(first, 0, 6);
        loop.pass();
        receiver.close();
        receiver = started();
        offers(snapshot(20), 11);
        loop.pass();
        assertThat(store.begun)
                .as("the leader's log still has all entries after the first snapshot")
                .containsExactly("10@1 from byte 0", "10@1 from byte 6");
    }

    @Test
    void aLatePieceOfAnAbandonedSnapshotIsNotStoredInTheNextOne() throws IOException {
        Snapshot abandoned = requestedFromLeader();
        Snapshot next = snapshot(20);
        offers(next, 21);
        receiver.onPiece(LEADER, new Message.SnapshotPiece(new SnapshotChunk(abandoned.id(), 0, Bytes.utf8("other"))));
        sends(next, 0, 10);
        loop.pass();
        assertThat(store.begun).containsExactly("10@1 from byte 0", "20@1 from byte 0");
        assertThat(store.latest()).contains(next);
    }

    @Test
    void aDownloadEndsWhenTheLeaderNoLongerHasTheEntriesAfterIt() throws IOException {
        Snapshot first = snapshot(10);
        offers(first, 5);
        sends(first, 0, 6);
        loop.pass();
        receiver.close();
        receiver = started();
        offers(snapshot(20), 12);
        loop.pass();
        assertThat(store.begun).containsExactly("10@1 from byte 0", "20@1 from byte 0");
    }

    @Test
    void aFollowerWithoutSpaceTriesAgainOnlyAfterAWhile() throws IOException {
        store.isFull = true;
        Snapshot offered = snapshot(10);
        for (int i = 0; i < 20; i++) {
            offers(offered, 11);
            loop.pass();
        }
        assertThat(store.begun).hasSize(1);
        store.isFull = false;
        loop.pass(RaftConfig.DEFAULTS.electionTimeout().multipliedBy(4));
        offers(offered, 11);
        loop.pass();
        assertThat(store.begun).containsExactly("10@1", "10@1 from byte 0");
    }
}
