package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Queries with each consistency, at a follower that is sometimes disconnected. */
class ConsistencyTest {
    private static final Duration MOST = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = RaftConfig.DEFAULTS.requestTimeout();

    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");
    private final NodeId followerId = NodeId.of(cluster.follower("n1", "n2", "n3"));
    private final RaftNode follower = cluster.node(followerId.value());

    /** A node reads once when it starts, to learn that it has caught up. */
    @BeforeEach
    void letThatReadBecomeStale() {
        cluster.pass(MOST);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Applied write(String text) {
        return cluster.get(cluster.leader().apply(Bytes.utf8(text)));
    }

    private CompletableFuture<Bytes> read(Consistency consistency) {
        return follower.query(Bytes.EMPTY, consistency);
    }

    /** Reads the result of a query that needs no message. */
    private String readAtOnce(Consistency consistency) {
        CompletableFuture<Bytes> answer = read(consistency);
        cluster.loop.run();
        assertThat(answer).as("%s", consistency).isDone();
        return answer.join().toUtf8();
    }

    private void assertNotAnsweredAtOnce(CompletableFuture<Bytes> answer) {
        cluster.loop.run();
        assertThat(answer.isDone() && !answer.isCompletedExceptionally()).isFalse();
    }

    @Test
    void applyReturnsTheIndexEvenIfAFollowerForwardsTheCommand() {
        for (String id : List.of("n1", "n2", "n3")) {
            Applied applied = cluster.get(cluster.node(id).apply(Bytes.utf8(id)));
            assertThat(applied.result().toUtf8()).endsWith("@" + applied.index());
        }
    }

    @Test
    void laggingNodeAnswersOnceItHasAppliedTheIndex() {
        cluster.network.disconnect(followerId);
        long index = write("a").index();
        CompletableFuture<Bytes> answer = read(Consistency.atLeast(index));
        cluster.pass(TIMEOUT.dividedBy(2));
        assertThat(answer).isNotDone();
        cluster.network.connect(followerId);
        assertThat(cluster.text(answer)).isEqualTo("a");
    }

    @Test
    void readFailsIfItsIndexIsNotAppliedInTime() {
        cluster.network.disconnect(followerId);
        long index = write("a").index();
        CompletableFuture<Bytes> answer = read(Consistency.atLeast(index));
        cluster.pass(TIMEOUT);
        assertThatThrownBy(answer::join)
                .hasCauseInstanceOf(ReadTimeoutException.class)
                .hasMessageContaining("entry " + index + " was not applied here within " + TIMEOUT.toMillis() + " ms");
    }

    @Test
    void appliedIndexIsReadWithoutAnyMessage() {
        long index = write("a").index();
        cluster.pass(VirtualCluster.HEARTBEAT);
        cluster.network.disconnect(followerId);
        write("b");
        assertThat(readAtOnce(Consistency.atLeast(index))).isEqualTo("a");
        assertThat(readAtOnce(Consistency.atLeast(0))).isEqualTo("a");
    }

    @Test
    void boundedStalenessNeedsTheLeaderOnlyBeyondTheBound() {
        write("a");
        assertThat(cluster.text(read(Consistency.LINEARIZABLE))).isEqualTo("a");
        cluster.network.disconnect(followerId);
        write("b");
        cluster.pass(MOST.dividedBy(2));
        assertThat(readAtOnce(Consistency.boundedStaleness(MOST))).isEqualTo("a");
        cluster.pass(MOST.dividedBy(2));
        CompletableFuture<Bytes> tooLate = read(Consistency.boundedStaleness(MOST));
        assertNotAnsweredAtOnce(tooLate);
        cluster.network.connect(followerId);
        cluster.pass(TIMEOUT);
        assertThat(cluster.text(read(Consistency.boundedStaleness(MOST)))).isEqualTo("ab");
    }

    /** The monotonic clock stood still meanwhile. */
    @Test
    void theBoundAlsoCountsTheTimeForWhichTheMachineWasSuspended() {
        write("a");
        assertThat(cluster.text(read(Consistency.LINEARIZABLE))).isEqualTo("a");
        cluster.network.disconnect(followerId);
        assertThat(readAtOnce(Consistency.boundedStaleness(MOST))).isEqualTo("a");
        cluster.loop.suspended(MOST);
        assertNotAnsweredAtOnce(read(Consistency.boundedStaleness(MOST)));
    }

    @Test
    void aReadBeyondTheBoundIsLinearizableAndRenewsIt() {
        write("a");
        cluster.pass(VirtualCluster.HEARTBEAT);
        CompletableFuture<Bytes> first = read(Consistency.boundedStaleness(MOST));
        cluster.loop.run();
        assertThat(first).as("after a round trip, which takes no time here").isCompletedWithValue(Bytes.utf8("a"));
        cluster.network.disconnect(followerId);
        cluster.pass(MOST.minusMillis(1)); // the precision of the wall clock
        assertThat(readAtOnce(Consistency.boundedStaleness(MOST))).isEqualTo("a");
    }

    @Test
    void leaseAndLocalReadsDoNotProveFreshness() {
        write("a");
        cluster.pass(VirtualCluster.HEARTBEAT);
        cluster.text(read(Consistency.LEASE));
        cluster.text(read(Consistency.LOCAL));
        cluster.network.disconnect(followerId);
        CompletableFuture<Bytes> answer = read(Consistency.boundedStaleness(MOST));
        assertNotAnsweredAtOnce(answer);
    }

    @Test
    void zeroStalenessIsLinearizable() {
        write("a");
        assertThat(cluster.text(read(Consistency.boundedStaleness(Duration.ZERO))))
                .isEqualTo("a");
        cluster.pass(Duration.ofNanos(1));
        cluster.network.disconnect(followerId);
        CompletableFuture<Bytes> answer = read(Consistency.boundedStaleness(Duration.ZERO));
        assertNotAnsweredAtOnce(answer);
    }

    @Test
    void invalidBoundsAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Consistency.boundedStaleness(Duration.ofSeconds(-1)))
                .withMessageContaining("-1 s");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Consistency.boundedStaleness(Duration.ofSeconds(Long.MAX_VALUE)));
        assertThatIllegalArgumentException().isThrownBy(() -> Consistency.atLeast(-1));
    }

    @Test
    void consistenciesWithTheSameBoundAreEqual() {
        assertThat(Consistency.boundedStaleness(MOST)).isEqualTo(Consistency.boundedStaleness(MOST));
        assertThat(Consistency.atLeast(3)).isNotEqualTo(Consistency.atLeast(4)).hasToString("at least 3");
        assertThat(Consistency.LOCAL).hasToString("local").isNotEqualTo(Consistency.LEASE);
    }

    @Test
    void aConsistencyIsReadFromItsName() {
        for (Consistency each : List.of(
                Consistency.LINEARIZABLE,
                Consistency.LEASE,
                Consistency.LOCAL,
                Consistency.atLeast(12),
                Consistency.boundedStaleness(Duration.ofMillis(1500)))) {
            assertThat(Consistency.parse(each.toString())).isEqualTo(each);
        }
        for (String wrong : List.of("", "strong", "at least many", "at least -1", "at most 5 stale")) {
            assertThatIllegalArgumentException().as(wrong).isThrownBy(() -> Consistency.parse(wrong));
        }
    }
}
