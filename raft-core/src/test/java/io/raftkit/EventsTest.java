package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Following the events of a state machine that publishes each command, on three nodes in virtual time. */
class EventsTest {
    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");

    @AfterEach
    void close() {
        cluster.close();
    }

    private long write(String command) {
        return cluster.get(cluster.leader().apply(Bytes.utf8(command))).index();
    }

    private List<Published> next(String id, long after) {
        return cluster.get(cluster.node(id).events(after));
    }

    private static List<String> texts(List<Published> published) {
        return published.stream()
                .flatMap(each -> each.events().stream())
                .map(Bytes::toUtf8)
                .toList();
    }

    private static long last(List<Published> published) {
        return published.get(published.size() - 1).index();
    }

    @Test
    void aReaderFollowsFromItsAnswerWithoutGapsAtAnyNode() {
        write("a");
        Applied read = cluster.get(cluster.node("n2").read(Bytes.EMPTY, Consistency.LINEARIZABLE));
        assertThat(read.result().toUtf8()).isEqualTo("a");

        List<String> seen = new ArrayList<>();
        long after = read.index();
        for (String command : List.of("b", "c", "d", "e", "f", "g")) {
            CompletableFuture<List<Published>> waiting =
                    cluster.node("n" + (seen.size() % 3 + 1)).events(after);
            write(command);
            List<Published> next = cluster.get(waiting);
            seen.addAll(texts(next));
            after = last(next);
        }
        assertThat(seen).containsExactly("b", "c", "d", "e", "f", "g");
        assertThat(texts(next("n3", read.index()))).isEqualTo(seen);
    }

    private CompletableFuture<Void> follow(String id, List<String> seen) {
        return cluster.node(id)
                .follow(Bytes.EMPTY, state -> seen.add("state " + state.toUtf8()), event -> seen.add(event.toUtf8()));
    }

    @Test
    void followDeliversTheStateAndEachLaterEventThroughPartitionsUntilItIsCancelled() {
        write("a");
        String id = cluster.follower("n1", "n2", "n3");
        List<String> seen = new ArrayList<>();
        cluster.cut(id, Duration.ofSeconds(30));
        CompletableFuture<Void> following = follow(id, seen);
        cluster.pass(Duration.ofSeconds(40));
        write("b");
        cluster.cut(id, Duration.ofSeconds(30));
        write("c");
        cluster.pass(Duration.ofSeconds(40));
        assertThat(seen).containsExactly("state a", "b", "c");

        following.cancel(false);
        write("d");
        cluster.pass(Duration.ofSeconds(1));
        assertThat(seen).hasSize(3);
    }

    @Test
    void followFailsWhenItsNodeStopsDuringAPause() {
        write("a");
        String id = cluster.follower("n1", "n2", "n3");
        CompletableFuture<Void> following = follow(id, new ArrayList<>());
        cluster.pass(Duration.ofSeconds(1));
        cluster.cut(id, Duration.ofMinutes(1));
        cluster.await(cluster.node(id).events(write("b"))::isDone); // both requests have failed
        assertThat(following).isNotDone();
        cluster.stop(id);
        assertThatThrownBy(() -> cluster.get(following)).hasCauseInstanceOf(NodeStoppedException.class);
    }

    @Test
    void followFailsIfItsQueryCanNeverSucceed() {
        write("a");
        CompletableFuture<Void> following =
                cluster.leader().machine("unknown").follow(Bytes.EMPTY, state -> {}, event -> {});
        assertThatThrownBy(() -> cluster.get(following)).hasCauseInstanceOf(InvalidRequestException.class);
    }

    @Test
    void onlyAReaderThatHasMissedNoEventContinuesAfterAnUpgrade() {
        long first = write("a");
        long seen = write("b");
        cluster.get(cluster.leader().administration().transferLeadership()); // an entry without events
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        String id = cluster.follower("n1", "n2", "n3");

        cluster.stop(id);
        cluster.start(
                id,
                builder -> builder.members(List.of(VirtualCluster.endpoint(id))).applicationVersion(2));
        CompletableFuture<List<Published>> waiting = cluster.node(id).events(seen);
        write("c");

        assertThat(texts(cluster.get(waiting))).containsExactly("c");
        assertThatThrownBy(() -> next(id, first)).hasCauseInstanceOf(EventsDroppedException.class);
    }

    @Test
    void eventsArePublishedAgainAfterARestartUnlessASnapshotContainsThem() {
        long first = write("a");
        write("b");
        String id = cluster.follower("n1", "n2", "n3");
        restart(id);
        assertThat(texts(next(id, first))).containsExactly("b");

        long snapshot = cluster.get(cluster.node(id).snapshot()).index();
        restart(id);
        write("c");
        assertThatThrownBy(() -> next(id, first))
                .hasCauseInstanceOf(EventsDroppedException.class)
                .hasMessageContaining("after entry " + snapshot);
        assertThat(texts(next(id, snapshot))).containsExactly("c");
        assertThat(texts(next(cluster.leaderId(), first))).containsExactly("b", "c");
    }

    private void restart(String id) {
        cluster.stop(id);
        cluster.start(
                id,
                builder -> builder.members(Stream.of("n1", "n2", "n3")
                        .map(VirtualCluster::endpoint)
                        .toList()));
    }

    @Test
    void theStateMachineLearnsThatASessionHasEnded() {
        Session kept = cluster.get(Session.open(cluster.leader()));
        Session session = cluster.get(Session.open(cluster.leader()));
        session.close();
        assertThat(texts(next("n1", 0))).containsExactly("the session has ended");

        String lost = cluster.follower("n1", "n2", "n3");
        cluster.get(Session.open(cluster.node(lost), Duration.ofSeconds(3)));
        cluster.cut(lost, Duration.ofSeconds(30));
        cluster.pass(Duration.ofSeconds(10));
        assertThat(texts(next(cluster.leaderId(), 0))).hasSize(2).containsOnly("the session has ended");
        kept.close();
    }

    @Test
    @Tag("full")
    void aServerKeepsOnlyTheLatestEvents() {
        String large = "x".repeat(600 << 10);
        long first = write(large);
        for (int i = 0; i < 30; i++) {
            write(large);
        }
        assertThatThrownBy(() -> next("n1", first)).hasCauseInstanceOf(EventsDroppedException.class);
        assertThat(next("n1", first + 10)).as("one answer is short").hasSize(1);
    }

    @Test
    void aStoppedNodeAnswersThoseThatWait() {
        CompletableFuture<List<Published>> waiting = cluster.node("n1").events(write("a"));
        cluster.stop("n1");
        assertThatThrownBy(() -> cluster.get(waiting)).hasCauseInstanceOf(NodeStoppedException.class);
    }
}
