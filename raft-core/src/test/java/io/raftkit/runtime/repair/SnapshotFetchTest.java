package io.raftkit.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Message;
import io.raftkit.error.RaftException;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.SingleNode;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.repair.SnapshotFetch.Kind;
import io.raftkit.runtime.repair.SnapshotFetch.Need;
import io.raftkit.runtime.snapshot.SnapshotReader;
import io.raftkit.runtime.snapshot.SnapshotReceiver;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.Divergence;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What n1 asks of n2 and n3, downloads and restores. It has applied entry 10, and knows that entry 20 is committed. */
class SnapshotFetchTest {
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final Configuration MEMBERS = Configuration.bootstrap(Stream.of("n1", "n2", "n3")
            .map(id -> new Member(NodeId.of(id), id, new Incarnation(new UUID(1, id.hashCode()))))
            .toList());

    private final NodeSettings settings = SingleNode.among(MEMBERS.endpoints());
    private final VirtualLoop loop = new VirtualLoop();
    private final ConditionTracker condition = new ConditionTracker(settings, new MemorySnapshotStore());
    private final Peers peers = new Peers(new Requests(), settings);
    private final SnapshotFetch fetch =
            new SnapshotFetch(settings, new Node(), condition, peers, loop, UnaryOperator.identity());

    private final List<String> requests = new ArrayList<>();
    private final List<String> actions = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private final List<SnapshotReceiver.Listener> downloads = new ArrayList<>();
    private final List<Consumer<Boolean>> restores = new ArrayList<>();

    private long commitIndex = 20;
    private long minIndex = 1;
    private boolean isLeader;
    private boolean isWriting;
    private boolean isStoreDown;
    private boolean isWanted = true;
    private boolean isAdmitted = true;
    private @Nullable String objection;
    private @Nullable Snapshot stored;

    /** The snapshot whose download completes just before it is cancelled; null for none. */
    private @Nullable Snapshot lastMoment;

    private final class Node implements SnapshotFetch.Replica {
        @Override
        public SnapshotFetch.Facts facts() {
            return new SnapshotFetch.Facts(commitIndex, isWriting, isLeader, objection);
        }

        @Override
        public long newestOwnIndex() {
            if (isStoreDown) {
                throw new SnapshotReader.UnavailableException(new IOException("status 503"));
            }
            return 10;
        }

        @Override
        public Optional<Snapshot> stored() {
            return Optional.ofNullable(stored);
        }

        @Override
        public boolean isInLog(Snapshot snapshot) {
            return snapshot.index() <= commitIndex;
        }

        @Override
        public void download(NodeId from, Snapshot snapshot, long least, SnapshotReceiver.Listener listener) {
            actions.add("download " + snapshot.index() + " from " + from);
            downloads.add(listener);
        }

        @Override
        public void cancel(SnapshotReceiver.Listener listener, Runnable next) {
            if (lastMoment != null) {
                listener.received(lastMoment);
                lastMoment = null;
            }
            loop.execute(next);
        }

        @Override
        public void restore(Snapshot snapshot, Consumer<Boolean> done) {
            actions.add("restore " + snapshot.index());
            restores.add(done);
        }

        @Override
        public void wake() {}
    }

    private final class Requests implements Transport {
        @Override
        public void send(NodeId to, Envelope envelope) {
            requests.add(to + " " + ((Message.RequestState) envelope.message()).minIndex());
        }

        @Override
        public void start(Local local, Receiver unused) {}

        @Override
        public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {}

        @Override
        public void close() {}
    }

    @BeforeEach
    void configure() {
        peers.reconfigured(MEMBERS);
    }

    private static Snapshot snapshot(long index) {
        return snapshot(index, "state");
    }

    private static Snapshot snapshot(long index, String state) {
        try (SnapshotStore.Writer writer =
                new MemorySnapshotStore().begin(new SnapshotMetadata(new LogId(1, index), 1, MEMBERS, 0))) {
            Bytes.utf8(state).writeTo(writer.output());
            return writer.commit();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void need(Kind kind, @Nullable NodeId source) {
        Consumer<@Nullable RaftException> ended =
                failure -> outcomes.add(kind + (failure == null ? " succeeds" : " fails: " + failure.getMessage()));
        fetch.add(new Need(kind, source, () -> minIndex, () -> isWanted, _ -> isAdmitted, ended));
    }

    /** Raises a need, for which n2 is chosen. */
    private void needFromN2(Kind kind) {
        need(kind, N2);
        fetch.offered(N2, null);
    }

    private void receiveFromN2(long index) {
        fetch.offered(N2, snapshot(index));
        downloads.getLast().received(snapshot(index));
        loop.run();
    }

    private List<String> requestsOfNextHeartbeat() {
        requests.clear();
        loop.pass(settings.config().heartbeatInterval());
        return List.copyOf(requests);
    }

    /** Lets election timeouts pass, and runs the task once in each. */
    private void during(int timeouts, Runnable task) {
        for (int i = 0; i < timeouts; i++) {
            task.run();
            loop.pass(settings.config().electionTimeout());
        }
    }

    private void pass(int timeouts) {
        during(timeouts, () -> {});
    }

    private boolean applies() {
        return condition.now().canApply();
    }

    @Test
    void rebuildPausesApplyingFromTheFirstAnswerUntilTheRestore() {
        need(Kind.REBUILD, null);
        assertThat(requests).containsExactly("n2 0", "n3 0");
        assertThat(applies()).isTrue();

        fetch.offered(N2, null);
        fetch.offered(N3, snapshot(12));
        assertThat(requestsOfNextHeartbeat()).containsExactly("n2 10");
        receiveFromN2(15);
        assertThat(actions).containsExactly("download 15 from n2", "restore 15");
        assertThat(applies()).isFalse();

        restores.getLast().accept(true);
        assertThat(outcomes).containsExactly("REBUILD succeeds");
        assertThat(applies()).isTrue();
        assertThat(requestsOfNextHeartbeat()).isEmpty();
        assertThat(loop.timers()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"SKIP, false", "OPTIONAL_SKIP, false", "SHORTCUT, true"})
    void onlyASkipPausesApplyingAtOnce(Kind kind, boolean applies) {
        need(kind, N2);

        assertThat(applies()).isEqualTo(applies);
    }

    @Test
    void onlyTheMajorityThatDisagreesWithTheNodeIsAsked() {
        ReplicaDifference difference = new ReplicaDifference(settings.self(), 1, 10, "n1 differs");
        condition.adopt(new Divergence(difference, Divergence.Verdict.UNDECIDED, List.of(N3), ""), 0);

        need(Kind.REBUILD, null);
        fetch.offered(N2, null);

        assertThat(requestsOfNextHeartbeat()).containsExactly("n3 0");
    }

    @ParameterizedTest
    @EnumSource
    void snapshotIsNeitherOlderThanTheStateNorAheadOfTheLog(Kind kind) {
        needFromN2(kind);

        Stream.of(9, 21, 10).forEach(index -> fetch.offered(N2, snapshot(index)));

        assertThat(actions).containsExactly("download 10 from n2");
    }

    @Test
    void snapshotContainsTheEntryThatTheNeedNames() {
        minIndex = 17;
        needFromN2(Kind.SKIP);

        Stream.of(16, 17).forEach(index -> fetch.offered(N2, snapshot(index)));

        assertThat(requestsOfNextHeartbeat()).containsExactly("n2 17");
        assertThat(actions).containsExactly("download 17 from n2");
    }

    @Test
    void downloadWaitsForTheNodesOwnSnapshotAndUntilTheNeedAdmitsIt() {
        needFromN2(Kind.SHORTCUT);
        isWriting = true;
        during(10, () -> fetch.offered(N2, snapshot(15)));
        isWriting = false;
        isAdmitted = false;
        fetch.offered(N2, snapshot(16));
        isAdmitted = true;
        fetch.offered(N2, snapshot(17));

        assertThat(actions).containsExactly("download 17 from n2");
    }

    @Test
    void silentSourceIsDroppedForTheOthers() {
        need(Kind.REBUILD, null);
        fetch.offered(N2, null);

        pass(7);
        fetch.offered(N2, null);

        assertThat(requestsOfNextHeartbeat()).containsExactly("n3 0");
        assertThat(applies()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"REBUILD, 6", "SKIP, 6", "OPTIONAL_SKIP, 2", "REFETCH, 6", "SHORTCUT, 6"})
    void needFailsIfNobodyAnswers(Kind kind, int timeouts) {
        need(kind, N2);

        pass(timeouts);
        assertThat(outcomes).isEmpty();
        pass(1);

        assertThat(outcomes).singleElement().asString().contains("got no snapshot from the members [n2]");
        assertThat(applies()).isTrue();
    }

    @Test
    void sourceMayWriteItsSnapshotForHalfAnHour() {
        int timeouts = (int) Duration.ofMinutes(30).dividedBy(settings.config().electionTimeout());
        needFromN2(Kind.OPTIONAL_SKIP);

        during(timeouts, () -> fetch.offered(N2, null));
        assertThat(outcomes).isEmpty();
        during(7, () -> fetch.offered(N2, null));

        assertThat(outcomes).singleElement().asString().contains("got no snapshot");
    }

    @Test
    void logThatApproachesTheSnapshotCountsAsProgressAndSoDoesTheDownload() {
        needFromN2(Kind.SKIP);

        during(10, () -> {
            commitIndex++;
            fetch.offered(N2, snapshot(30));
        });
        during(10, downloads.getLast()::progressed);

        assertThat(actions).containsExactly("download 30 from n2");
        assertThat(outcomes).isEmpty();
    }

    @Test
    void leaderGetsTimeToHandOverBeforeItsRebuildPausesApplying() {
        isLeader = true;
        need(Kind.REBUILD, N2);

        during(3, () -> fetch.offered(N2, null));
        assertThat(applies()).isTrue();
        during(2, () -> fetch.offered(N2, null));

        assertThat(applies()).isFalse();
    }

    @Test
    void disputedStateThatCannotBeSavedIsKept() {
        needFromN2(Kind.REBUILD);
        objection = "it cannot write the copy";

        pass(1);
        fetch.offered(N2, snapshot(15));

        assertThat(actions).isEmpty();
        assertThat(outcomes).containsExactly("REBUILD fails: it cannot write the copy");
    }

    @Test
    void failedDownloadEndsTheNeedOnce() {
        needFromN2(Kind.REBUILD);
        fetch.offered(N2, snapshot(15));

        downloads.getLast().failed(new IOException("No space left on device"));
        downloads.getLast().failed(new IOException("No space left on device"));
        pass(10);

        assertThat(outcomes).singleElement().asString().contains("No space left on device");
        assertThat(applies()).isTrue();
    }

    @Test
    void outageOfTheStoreFailsARebuildButOnlyDelaysASkip() {
        isStoreDown = true;
        needFromN2(Kind.REBUILD);
        need(Kind.SKIP, N2);
        loop.run();

        during(10, () -> fetch.offered(N2, null));
        isStoreDown = false;
        fetch.offered(N2, null);

        assertThat(outcomes).singleElement().asString().contains("REBUILD fails", "status 503");
        assertThat(requestsOfNextHeartbeat()).containsExactly("n2 10");
    }

    @Test
    void snapshotThatArrivesWhileItsNeedIsCancelledIsRestored() {
        needFromN2(Kind.SHORTCUT);
        lastMoment = snapshot(15);
        isWanted = false;

        pass(1);
        assertThat(outcomes).isEmpty();
        restores.getLast().accept(true);

        assertThat(outcomes).containsExactly("SHORTCUT succeeds");
    }

    @ParameterizedTest
    @EnumSource(names = {"REFETCH", "SHORTCUT"})
    void needThatPausesApplyingCancelsOneThatDoesNot(Kind kind) {
        needFromN2(kind);

        need(Kind.REBUILD, N3);
        fetch.offered(N2, snapshot(15));
        pass(1);

        assertThat(actions).isEmpty();
        assertThat(outcomes).singleElement().asString().startsWith(kind + " fails");
        assertThat(requestsOfNextHeartbeat()).containsExactly("n3 0");
    }

    @Test
    void waitingNeedsRunByUrgencyAndApplyingStaysPausedForASkip() {
        needFromN2(Kind.REBUILD);
        need(Kind.REFETCH, N3);
        need(Kind.SKIP, N3);
        assertThat(requestsOfNextHeartbeat()).containsExactly("n2 10");

        pass(7);
        assertThat(outcomes).hasSize(1);
        assertThat(applies()).isFalse();
        pass(14);

        assertThat(outcomes).map(each -> each.split(" ", -1)[0]).containsExactly("REBUILD", "SKIP", "REFETCH");
    }

    @Test
    void refetchesAskTheMembersInTurnAndRestoreNothing() {
        need(Kind.REFETCH, null);
        receiveFromN2(15);
        need(Kind.REFETCH, null);

        assertThat(requests).containsExactly("n2 10", "n3 10");
        assertThat(actions).containsExactly("download 15 from n2");
        assertThat(outcomes).containsExactly("REFETCH succeeds");
    }

    @ParameterizedTest
    @CsvSource({"REFETCH, 0, n2 11", "REBUILD, 1, n2 10"})
    void refetchKeepsTheStoredBytesOfAnIndexButARebuildReplacesThem(Kind kind, int count, String request) {
        stored = snapshot(10, "other bytes");
        needFromN2(kind);

        fetch.offered(N2, snapshot(10));

        assertThat(downloads).hasSize(count);
        assertThat(requestsOfNextHeartbeat()).containsExactly(request);
    }

    @Test
    void rebuildWhoseSnapshotDoesNotOpenEndsWithAnotherCopyFromItsSource() {
        needFromN2(Kind.REBUILD);
        receiveFromN2(15);
        need(Kind.SKIP, N3);

        for (long index : List.of(16L, 17L)) {
            need(Kind.REFETCH, null);
            assertThat(requestsOfNextHeartbeat()).containsExactly("n2 10");
            receiveFromN2(index);
        }
        restores.getLast().accept(false);
        restores.getLast().accept(true);

        assertThat(actions).endsWith("restore 17");
        assertThat(outcomes).containsExactly("REFETCH succeeds", "REFETCH succeeds", "REBUILD succeeds");
        assertThat(requestsOfNextHeartbeat()).containsExactly("n3 0");
    }

    @Test
    void rebuildFailsIfTheLeadersSnapshotHasReplacedItsOwn() {
        needFromN2(Kind.REBUILD);
        receiveFromN2(15);

        restores.getLast().accept(false);

        assertThat(outcomes).singleElement().asString().contains("a newer snapshot has arrived");
        assertThat(applies()).isTrue();
    }
}
