package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Message;
import io.raftkit.fixtures.Holder;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.LogEntry;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.evidence.Statement;
import io.raftkit.runtime.evidence.Statements;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A build declares the fields, constants and subtypes of its state in another order, which also shows in results. */
@SuppressWarnings("SameNameButDifferent") // equal names give equal schemas
class ReorderedStateTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    interface Before {
        enum Day {
            MON,
            TUE
        }

        sealed interface Seat permits Free, Taken {}

        record Free() implements Seat {}

        record Taken(int row, String by) implements Seat {}

        record State(long sold, Set<Day> open, Map<Day, Integer> prices, Set<Seat> seats) {
            State(long sold) {
                this(
                        sold,
                        Set.of(Day.values()),
                        Map.of(Day.MON, 1, Day.TUE, 2),
                        Set.of(new Free(), new Taken(1, "bob"), new Taken(2, "ann")));
            }
        }
    }

    interface After {
        enum Day {
            TUE,
            MON
        }

        sealed interface Seat permits Taken, Free {}

        record Taken(String by, int row) implements Seat {}

        record Free() implements Seat {}

        record State(Set<Seat> seats, Map<Day, Integer> prices, Set<Day> open, long sold) {
            State(long sold) {
                this(
                        Set.of(new Free(), new Taken("bob", 1), new Taken("ann", 2)),
                        Map.of(Day.MON, 1, Day.TUE, 2),
                        Set.of(Day.values()),
                        sold);
            }
        }
    }

    private final VirtualCluster cluster = new VirtualCluster();

    /** The hashes that the members have sent, by entry. */
    private final Map<Long, Map<String, StateHash>> sent = new HashMap<>();

    private long sold;

    @BeforeEach
    void startTheFirstBuild() {
        IDS.forEach(id -> start(id, 1, Before.State::new));
        cluster.pass(Duration.ofSeconds(5));
        sell(10);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private <S> void start(String id, int version, LongFunction<S> state) {
        Holder<S> shop = new Holder<S>(state.apply(0)) {
            @Override
            public String apply(ApplyContext context, String command) {
                return set(state.apply(Long.parseLong(command))).query("");
            }
        };
        cluster.start(
                id,
                node -> node.members(IDS.stream().map(VirtualCluster::endpoint).toList())
                        .applicationVersion(version)
                        .stateMachine(PROTOCOL.stateMachine(shop))
                        .transport(cluster.losing(id, message -> {
                            if (message instanceof Message.AppendEntries append) {
                                append.entries().forEach(this::note);
                            }
                            return false;
                        })));
    }

    private void note(LogEntry entry) {
        if (Statements.in(entry) instanceof Statement.Testimony testimony && testimony.hash() != null) {
            sent.computeIfAbsent(testimony.round(), any -> new HashMap<>())
                    .put(testimony.member().value(), testimony.hash());
        }
    }

    private void deploy(String id, int version, LongFunction<?> state) {
        cluster.stop(id);
        start(id, version, state);
        cluster.pass(Duration.ofSeconds(3));
        sell(100);
    }

    private void sell(int seats) {
        for (int i = 0; i < seats; i++) {
            cluster.get(cluster.leader().propose(PROTOCOL.command("" + ++sold)));
            cluster.pass(Duration.ofMillis(100));
        }
    }

    /** With version 1, different results start the comparison; with version 2, the upgrade does. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void equalDataIsComparedAndRaisesNoAlarm(int version) {
        for (String id : IDS) {
            deploy(id, version, After.State::new);
            assertThat(IDS).map(each -> cluster.node(each).health().reason()).containsOnly("");
        }

        assertThat(sent.values()).anySatisfy(hashes -> {
            assertThat(hashes).containsOnlyKeys(IDS);
            assertThat(hashes.values().stream().map(StateHash::json).distinct()).hasSize(2);
            assertThat(hashes.values().stream()
                            .map(hash -> hash.unordered().parts())
                            .distinct())
                    .as("schemas")
                    .hasSize(1);
        });
        assertThat(cluster.leader().status().configuration().levels().application())
                .isEqualTo(version);
    }

    @Test
    void membersWithDifferentOrdersOutvoteAnUnguardedChangeTogether() {
        deploy("n2", 1, After.State::new);

        deploy("n1", 2, seats -> new After.State(2 * seats));

        assertThat(cluster.node("n1").health().reason())
                .contains("n1 is outvoted", "context.applicationVersion() >= 2");
    }
}
