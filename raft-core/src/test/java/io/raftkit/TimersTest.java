package io.raftkit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Alarms;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.NodeListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The ready leader and its timers. */
class TimersTest {
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final List<Endpoint> MEMBERS =
            IDS.stream().map(VirtualCluster::endpoint).toList();

    @AutoClose
    private final VirtualCluster cluster = new VirtualCluster();

    private final Map<String, Alarms> states = new TreeMap<>();

    private void start(Supplier<Alarms> machines) {
        start(machines, RaftNodeBuilder::stateMachine);
    }

    private void start(Supplier<Alarms> machines, BiFunction<RaftNodeBuilder, Alarms, RaftNodeBuilder> settings) {
        for (String id : IDS) {
            Alarms state = machines.get();
            states.put(id, state);
            cluster.start(id, node -> settings.apply(node.members(MEMBERS), state));
        }
        cluster.pass(ofSeconds(4));
    }

    private void set(Duration time) {
        cluster.get(cluster.leader().propose(Alarms.in(time)));
    }

    private List<Long> delays() {
        return Objects.requireNonNull(states.get(cluster.leaderId())).delays;
    }

    private void assertOneRingWithin(long millis) {
        assertThat(delays())
                .singleElement()
                .satisfies(delay -> assertThat(delay).isBetween(0L, millis));
    }

    private static List<String> risks(RaftNode node) {
        return node.risks().stream()
                .map(Risk::description)
                .filter(text -> text.contains("timers"))
                .toList();
    }

    @Test
    void leaderIsReadyOnlyWhenItsStateHasAllEarlierCommands() {
        start(Alarms::new);
        for (int i = 0; i < 100; i++) {
            set(Duration.ofDays(1));
        }
        cluster.close();
        List<String> seen = new ArrayList<>();

        start(
                Alarms::new,
                (node, state) -> node.stateMachine(state)
                        .config(RaftConfig.builder().maxBatchBytes(512).build())
                        .listener(new NodeListener() {
                            @Override
                            public void roleChanged(NodeStatus status) {
                                if (status.isLeader()) {
                                    seen.add("leads " + status.term());
                                }
                            }

                            @Override
                            public void leaderReady(long term) {
                                seen.add("ready " + term + " with "
                                        + state.query(Bytes.EMPTY).toUtf8());
                            }
                        }));
        set(Duration.ofDays(1));

        long term = cluster.leader().status().term();
        assertThat(seen).containsExactly("leads " + term, "ready " + term + " with 100");
    }

    @Test
    void timerTakesOneEntryAtItsTimeAlsoIfALaterOneWasSetFirst() {
        start(Alarms::new);
        set(Duration.ofDays(1_000_000));
        cluster.pass(ofSeconds(1));
        set(ofMillis(1500));
        cluster.pass(ofSeconds(1));
        long before = cluster.leader().status().lastIndex();

        cluster.pass(ofSeconds(30));

        assertOneRingWithin(5);
        assertThat(cluster.leader().status().lastIndex())
                .as("the command and its claim")
                .isEqualTo(before + 2);
    }

    @Test
    void nextLeaderFiresAsSoonAsItIsElected() {
        start(Alarms::new);
        set(ofMillis(100));
        RaftNode first = cluster.leader();
        cluster.cut(cluster.leaderId(), ofSeconds(20));

        cluster.await(() -> IDS.stream()
                .map(cluster::node)
                .anyMatch(node -> !node.equals(first) && node.status().isLeader()));
        cluster.pass(ofMillis(30));

        assertOneRingWithin(2 * VirtualCluster.ELECTION_TIMEOUT.toMillis());
        assertThat(first.status().lastIndex())
                .as("one in flight, and a claim")
                .isEqualTo(first.status().commitIndex() + 2);
    }

    @Test
    void timerInASnapshotFiresAfterAllNodesWereDown() {
        start(Alarms::new);
        set(Duration.ofHours(1));
        cluster.pass(ofSeconds(1));
        IDS.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        cluster.close();
        cluster.pass(Duration.ofHours(1));

        start(Alarms::new);

        assertOneRingWithin(5000);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void timeOfTheLogDecidesWhenTheWallClockJumps(int hours) {
        cluster.pass(Duration.ofDays(1));
        start(Alarms::new);
        set(ofSeconds(30));
        cluster.loop.suspended(Duration.ofHours(hours));

        cluster.pass(ofSeconds(40));

        assertOneRingWithin(5);
    }

    /** Each command of a client sets 500 alarms, one a millisecond, that are overdue. */
    private static class Backlog extends Alarms {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            if (command.equals(RING)) {
                return super.apply(context, command);
            }
            LongStream.rangeClosed(1, 500).forEach(age -> pending.add(context.timestamp() - age));
            return Bytes.EMPTY;
        }
    }

    @Test
    void overdueTimersFireWithoutAPauseEvenBesideAStuckOne() {
        class Stuck extends Alarms {
            @Override
            public Optional<TimedCommand<Bytes>> nextTimer() {
                return Optional.of(new TimedCommand<>(0, RING));
            }
        }
        start(
                Backlog::new,
                (node, state) ->
                        node.stateMachine(StateMachines.of("stuck", new Stuck()).and("good", state)));
        Session session = cluster.get(Session.open(cluster.leader().machine("good")));
        cluster.get(session.propose(Bytes.utf8("set")));

        cluster.pass(ofMillis(100));

        assertThat(delays()).hasSize(500).doesNotContain(-1L);
    }

    @Test
    void commandOfAClientWaitsForAtMostOneTimerOfABacklog() {
        List<CompletableFuture<Integer>> ringsMeanwhile = new ArrayList<>();
        start(() -> new Backlog() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                if (delays.size() == 100 && ringsMeanwhile.isEmpty()) {
                    ringsMeanwhile.add(
                            cluster.leader().propose(Bytes.utf8("set")).thenApply(any -> delays.size() - 101));
                }
                return super.apply(context, command);
            }
        });
        set(Duration.ZERO);

        cluster.pass(ofMillis(100));

        assertThat(cluster.get(ringsMeanwhile.get(0))).isBetween(0, 1);
    }

    @Test
    void timerThatEachCommandSetsToThePresentDoesNotSpin() {
        start(() -> new Alarms() {
            private long now;

            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                now = context.timestamp();
                delays.add(0L);
                return Bytes.EMPTY;
            }

            @Override
            public Optional<TimedCommand<Bytes>> nextTimer() {
                return delays.size() % 1000 == 0
                        ? Optional.empty()
                        : Optional.of(new TimedCommand<>(now, Bytes.utf8("attempt " + delays.size())));
            }
        });
        set(Duration.ZERO);

        cluster.pass(ofSeconds(1));

        assertThat(delays()).hasSizeBetween(80, 101);
    }

    @Test
    void backlogOfEqualTimersKeepsItsRateAndShowsItsLateness() {
        start(() -> new Alarms() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                if (!command.equals(RING)) {
                    pending.addAll(Collections.nCopies(299, context.timestamp() + 1000));
                }
                return super.apply(context, command);
            }
        });
        set(ofSeconds(1));
        cluster.pass(ofMillis(500));
        assertThat(cluster.leader().timerLateness()).isZero();

        cluster.pass(ofMillis(2500));
        assertThat(cluster.leader().timerLateness()).isBetween(ofMillis(1990), ofMillis(2010));

        cluster.pass(ofMillis(1500));
        assertThat(delays()).hasSize(300);
        assertThat(cluster.leader().timerLateness()).isZero();
    }

    @Test
    void commandThatNeedsANewVersionWaitsForIt() {
        AtomicInteger attempts = new AtomicInteger();
        Supplier<Alarms> machines = () -> new Alarms() {
            @Override
            public OptionalInt check(Bytes command) {
                attempts.incrementAndGet();
                return OptionalInt.of(command.equals(RING) ? 2 : 0);
            }
        };
        Iterator<Integer> versions = List.of(2, 2, 1).iterator();
        start(machines, (node, state) -> node.stateMachine(state).applicationVersion(versions.next()));
        cluster.awaitLeaderOtherThan("c");
        set(ofSeconds(1));

        cluster.pass(ofSeconds(50));
        assertThat(risks(cluster.leader())).isEmpty();
        cluster.pass(ofSeconds(15));
        assertThat(risks(cluster.leader())).singleElement().asString().contains("finish the upgrade");
        assertThat(attempts).hasValueBetween(60, 75);
        assertThat(delays()).isEmpty();

        cluster.stop("c");
        cluster.start(
                "c", node -> node.members(MEMBERS).stateMachine(machines.get()).applicationVersion(2));
        cluster.pass(ofSeconds(5));
        assertThat(delays()).hasSize(1);
        assertThat(risks(cluster.leader())).isEmpty();
    }

    static Stream<Arguments> stuckTimers() {
        Bytes tooLong = Bytes.wrap(new byte[RaftConfig.DEFAULTS.maxCommandBytes() + 1]);
        return Stream.of(
                stuck("stays due", () -> Optional.of(new TimedCommand<>(Long.MIN_VALUE, Alarms.RING))),
                stuck("fails with IllegalArgumentException", () -> Optional.of(new TimedCommand<>(0, tooLong))),
                stuck("throws java.lang.AssertionError", () -> {
                    throw new AssertionError("a bug");
                }),
                stuck("throws java.lang.IllegalStateException", () -> {
                    throw new IllegalStateException("a bug");
                }));
    }

    private static Arguments stuck(String reason, Supplier<Optional<TimedCommand<Bytes>>> source) {
        return Arguments.of(reason, source);
    }

    @ParameterizedTest
    @MethodSource("stuckTimers")
    void stuckTimerIsARiskOfTheLeaderAndDelaysNoOtherStateMachine(
            String reason, Supplier<Optional<TimedCommand<Bytes>>> source) {
        class Stuck extends Alarms {
            @Override
            public Optional<TimedCommand<Bytes>> nextTimer() {
                return source.get();
            }
        }
        start(
                Alarms::new,
                (node, state) -> node.stateMachine(StateMachines.of(
                        "outer", StateMachines.of("stuck", new Stuck()).and("good", state))));
        RaftNode leader = cluster.leader();
        Session session = cluster.get(Session.open(leader.machine("outer").machine("good")));
        cluster.get(session.propose(Alarms.in(ofSeconds(5))));
        session.close();

        cluster.pass(ofSeconds(65));

        assertOneRingWithin(20);
        long entries = leader.status().lastIndex();
        int claims = 2 * 65;
        assertThat(entries).isLessThan(reason.equals("stays due") ? 6200 + claims : 200);
        assertThat(risks(leader)).singleElement().asString().contains("outer > stuck", reason);
        cluster.pass(ofSeconds(10));
        assertThat(leader.status().lastIndex())
                .as("a command per second, and its claim")
                .isLessThanOrEqualTo(entries + 2 * 10);
        assertThat(leader.timerLateness()).isBetween(Duration.ZERO, ofSeconds(80));
        cluster.awaitLeaderOtherThan(cluster.leaderId());
        assertThat(risks(leader)).isEmpty();
        assertThat(leader.timerLateness()).isZero();
    }
}
