package io.raftkit.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNode;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.OverloadedException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.model.HostLimits;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.spi.NodeListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The limits that the groups of a host share, in virtual time. */
class HostLimitsTest {
    private static final int KIB = 1024;
    private static final String[] ALL = {"n1", "n2", "n3"};
    private static final List<String> GROUPS =
            IntStream.range(0, 6).mapToObj(i -> "g" + i).toList();
    private static final Bytes COMMAND = Bytes.utf8("x".repeat(KIB));
    private static final RaftConfig COMPACTING = RaftConfig.builder()
            .trailingEntries(0)
            .snapshotChunkBytes(KIB)
            .snapshotWindowBytes(2 * KIB)
            .build();

    private final VirtualHosts hosts = new VirtualHosts();

    private void start(HostLimits.Builder limits, Consumer<GroupBuilder> groups, String... ids) {
        for (String id : ids) {
            hosts.start(hosts.builder(id).limits(limits.build()).groups(groups));
        }
    }

    private void start(HostLimits.Builder limits, String... ids) {
        start(limits, group -> group.stateMachine(new Text()), ids);
    }

    /** The number of commands that a node takes while no time passes. */
    private static int fill(RaftNode node) {
        for (int count = 0; ; count++) {
            CompletableFuture<Bytes> answer = node.propose(COMMAND);
            if (answer.isDone()) {
                assertThatThrownBy(answer::join)
                        .hasCauseInstanceOf(OverloadedException.class)
                        .hasMessageContaining("memoryBytes");
                return count;
            }
        }
    }

    private RaftNode single(String group) {
        hosts.create(group, "n1");
        hosts.write(group, "a");
        return hosts.node("n1", group);
    }

    @Test
    void groupsShareTheMemoryForRequestsAndEachKeepsItsShare() {
        start(HostLimits.builder().memoryBytes(256 * KIB), "n1");
        List<RaftNode> nodes = GROUPS.stream().map(this::single).toList();
        List<Integer> taken = nodes.stream().map(HostLimitsTest::fill).toList();
        assertThat(taken).allMatch(count -> count >= 3);
        assertThat(taken.stream().mapToInt(count -> count).sum()).isLessThan(128);
        GROUPS.forEach(group -> hosts.await(
                "room", () -> !hosts.node("n1", group).propose(COMMAND).isDone()));
    }

    @Test
    void aGroupThatIsClosedOrHasFailedGivesItsMemoryBack() {
        Text failing = new Text() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                if (command.equals(COMMAND)) {
                    throw new AssertionError("expected by the test");
                }
                return Bytes.EMPTY;
            }
        };
        start(
                HostLimits.builder().memoryBytes(256 * KIB),
                group -> group.stateMachine(group.id().toString().equals("failing") ? failing : new Text()),
                "n1");
        RaftNode closed = single("closed");
        RaftNode failed = single("failing");
        RaftNode last = single("last");
        int room = fill(closed);
        closed.close();
        assertThat(fill(failed)).isEqualTo(room);
        hosts.await("the failure", () -> failed.failure().isPresent());
        assertThat(fill(last)).isEqualTo(room);
    }

    @Test
    void eventsOfAnIdleGroupMakeRoomForThoseOfABusyOne() {
        start(HostLimits.builder().memoryBytes(512 * KIB), "n1");
        RaftNode idle = single("idle");
        RaftNode busy = single("busy");
        IntStream.range(0, 50).forEach(i -> hosts.result(idle.propose(COMMAND)));
        assertThat(hosts.result(idle.events(0))).hasSize(51);
        IntStream.range(0, 18).forEach(i -> hosts.result(busy.propose(COMMAND)));
        assertThat(hosts.result(busy.events(0))).hasSize(19);
        assertThatThrownBy(() -> hosts.result(idle.events(0))).hasCauseInstanceOf(EventsDroppedException.class);
    }

    @Test
    void aReturningHostCatchesUpWithTheSmallestLimits() {
        HostLimits.Builder limits = HostLimits.builder().memoryBytes(64 * KIB).maxInFlightBytes(8 * KIB);
        start(limits, ALL);
        GROUPS.forEach(group -> hosts.create(group, ALL));
        GROUPS.forEach(group -> hosts.write(group, "a"));
        hosts.host("n3").close();
        String large = "y".repeat(20 * KIB);
        for (String group : GROUPS) {
            IntStream.range(0, 20).forEach(i -> hosts.write(group, i == 10 ? large : COMMAND.toUtf8()));
        }
        start(limits, "n3");
        GROUPS.forEach(group -> assertThat(hosts.read("n3", group)).hasSize(1 + 39 * KIB));
    }

    /** Counts the captures of all groups that are not closed yet. */
    private static final class Captures {
        int open;
        int most;
        int total;

        Text machine() {
            return new Text() {
                @Override
                public Capture capture() {
                    most = Math.max(most, ++open);
                    total++;
                    return target -> {
                        target.write(0);
                        open--;
                    };
                }
            };
        }
    }

    @Test
    void requestedSnapshotsAreCapturedOneAfterTheOther() {
        Captures captures = new Captures();
        start(HostLimits.builder().maxSnapshots(1), group -> group.stateMachine(captures.machine()), "n1");
        List<RaftNode> nodes = GROUPS.stream().map(this::single).toList();
        List<CompletableFuture<Snapshot>> answers = new ArrayList<>();
        nodes.forEach(node -> answers.addAll(List.of(node.snapshot(), node.snapshot())));
        hosts.loop.run(); // no time passes: no permit has to expire
        assertThat(answers).allMatch(answer -> answer.isDone() && !answer.isCompletedExceptionally());
        assertThat(captures.most).isEqualTo(1);
        assertThat(captures.total).isEqualTo(GROUPS.size());
    }

    @Test
    void aSnapshotThatIsDueWaitsAndIsTakenWithoutAFurtherEntry() {
        Captures captures = new Captures();
        start(
                HostLimits.builder().maxSnapshots(1),
                group -> group.stateMachine(captures.machine()).snapshotPolicy(since -> since.logBytes() > KIB),
                "n1");
        List<RaftNode> nodes = GROUPS.stream().map(this::single).toList();
        nodes.forEach(node -> assertThat(node.propose(COMMAND)).isNotDone());
        hosts.loop.pass(Duration.ofMillis(100));
        assertThat(captures.most).isEqualTo(1);
        assertThat(captures.total).isEqualTo(GROUPS.size());
    }

    @Test
    void aReturningHostFetchesTwoSnapshotsAtATimeAndKeepsToItsRate() {
        start(HostLimits.builder(), group -> group.stateMachine(new Text()).config(COMPACTING), ALL);
        GROUPS.forEach(group -> hosts.create(group, ALL));
        GROUPS.forEach(group -> hosts.write(group, "a"));
        hosts.host("n3").close();
        for (String group : GROUPS) {
            hosts.write(group, "y".repeat(20 * KIB));
            hosts.loop.pass(Duration.ofSeconds(1));
            hosts.result(hosts.node("n1", group).snapshot());
            hosts.result(hosts.node("n2", group).snapshot());
        }
        Set<String> fetching = new HashSet<>();
        List<Integer> atOnce = new ArrayList<>();
        long begun = hosts.loop.nanoTime();
        start(
                HostLimits.builder().snapshotBytesPerSecond(4 * KIB),
                group -> group.stateMachine(new Text()).config(COMPACTING).listener(new NodeListener() {
                    @Override
                    public void snapshotProgress(SnapshotProgress progress) {
                        fetching.add(group.id().toString());
                        atOnce.add(fetching.size());
                        if (progress.doneBytes() == progress.totalBytes()) {
                            fetching.remove(group.id().toString());
                        }
                    }
                }),
                "n3");
        for (String group : GROUPS) {
            long committed = hosts.awaitLeader(group).status().commitIndex();
            hosts.await("n3 to catch up", () -> hosts.node("n3", group).status().lastApplied() >= committed);
        }
        assertThat(atOnce).contains(2).allMatch(count -> count <= 2);
        assertThat(Duration.ofNanos(hosts.loop.nanoTime() - begun))
                .as("120 KiB at 4 KiB/s")
                .isBetween(Duration.ofSeconds(29), Duration.ofSeconds(35));
    }

    @Test
    void aSnapshotThatWaitsForATransferIsTakenWithoutAFurtherEntry() {
        Consumer<GroupBuilder> groups = group ->
                group.stateMachine(new Text()).config(COMPACTING).snapshotPolicy(since -> since.logBytes() > KIB);
        start(HostLimits.builder(), groups, ALL);
        hosts.create("a", ALL);
        hosts.write("a", "x");
        hosts.host("n3").close();
        hosts.loop.pass(Duration.ofSeconds(3));
        hosts.write("a", "y".repeat(20 * KIB));
        hosts.loop.pass(Duration.ofSeconds(3));
        start(HostLimits.builder().snapshotBytesPerSecond(4 * KIB), groups, "n3");
        hosts.loop.pass(Duration.ofSeconds(2));
        RaftNode leader = hosts.awaitLeader("a");
        long fetched = leader.status().snapshotIndex();

        hosts.write("a", "z".repeat(2 * KIB));
        hosts.loop.pass(Duration.ofMillis(500));
        assertThat(leader.status().snapshotIndex()).as("during the transfer").isEqualTo(fetched);

        hosts.await("the next snapshot", () -> leader.status().snapshotIndex() > fetched);
    }

    @Test
    void aLimitOutOfRangeIsNamed() {
        assertThatThrownBy(() -> HostLimits.builder().memoryBytes(256).build())
                .hasMessage("memoryBytes is 256 but must be at least 65536");
        assertThatThrownBy(() -> HostLimits.builder().threads(4).maxThreads(3).build())
                .hasMessage("maxThreads is 3 but must be at least threads, which is 4");
        assertThat(HostLimits.DEFAULTS.toBuilder().build()).isEqualTo(HostLimits.DEFAULTS);
    }
}
