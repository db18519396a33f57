package io.raftkit.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the majorities of joint configurations (§6) with their definition. */
class JointQuorumTest {
    private static final int CASES = 50_000;
    private static final int SERVERS = 7;

    /** About half of the servers, perhaps none. */
    private static Set<NodeId> some(Random random) {
        Set<NodeId> some = new TreeSet<>();
        Given.ids(SERVERS).filter(id -> random.nextBoolean()).forEach(some::add);
        return some;
    }

    /** Whether a set of more than half of these voters satisfies the condition. For no voters, the empty set does. */
    private static boolean isMajorityOf(Set<NodeId> half, Predicate<NodeId> condition) {
        List<NodeId> voters = List.copyOf(half);
        int satisfied = IntStream.range(0, voters.size())
                .filter(i -> condition.test(voters.get(i)))
                .map(i -> 1 << i)
                .sum();
        return IntStream.range(0, 1 << voters.size())
                .filter(set -> 2 * Integer.bitCount(set) > voters.size() || voters.isEmpty())
                .anyMatch(majority -> (majority & satisfied) == majority);
    }

    /** An index is committed, and an election won, only with both majorities. */
    @Test
    @Tag("full")
    void bothMajoritiesAreNeededForEverything() {
        Random random = new Random(43);
        for (int i = 0; i < CASES; i++) {
            Quorum quorum = new Quorum(some(random), some(random));
            Map<NodeId, Long> values = new TreeMap<>();
            Given.ids(SERVERS).forEach(id -> values.put(id, (long) random.nextInt(6)));
            for (long bound = 0; bound <= 6; bound++) {
                long least = bound;
                Predicate<NodeId> condition = id -> values.getOrDefault(id, 0L) >= least;
                boolean expected =
                        isMajorityOf(quorum.voters(), condition) && isMajorityOf(quorum.outgoing(), condition);
                assertThat(quorum.holds(condition))
                        .as("%s, %s, %s", quorum, values, bound)
                        .isEqualTo(expected);
                assertThat(quorum.reached(id -> values.getOrDefault(id, 0L)) >= bound)
                        .as("%s, %s, %s", quorum, values, bound)
                        .isEqualTo(expected);
            }
        }
    }

    /** A majority of the union may contain a majority of neither set. */
    @Test
    void aMajorityOfTheUnionIsNotEnough() {
        Quorum quorum =
                new Quorum(Set.of(TestCore.N1), new TreeSet<>(Given.ids(5).toList()));
        Set<NodeId> all = Set.of(TestCore.N2, TestCore.N3, TestCore.N4, TestCore.N5);
        assertThat(quorum.holds(all::contains)).isFalse();
        assertThat(quorum.holds(id -> id.equals(TestCore.N1))).isFalse();
        assertThat(quorum.holds(Set.of(TestCore.N1, TestCore.N2, TestCore.N3)::contains))
                .isTrue();
    }

    /** The values that voters 1 to 5 have reached. The first three are new voters; the given ones are outgoing. */
    @ParameterizedTest(name = "{0}, replacing the voters from {1} on: {2}")
    @CsvSource({
        "1 2 3 4 5, 1, 2",
        "1 2 3 4 5, 3, 2",
        "5 4 3 2 1, 4, 1",
        "5 4 3 2 1, 6, 4",
        "7 7 0 0 7, 3, 0",
        "7 7 0 7 7, 3, 7",
        "0 0 9 9 9, 3, 0"
    })
    void aJointQuorumHasReachedTheSmallerValueOfBothMajorities(String reached, int firstReplaced, long expected) {
        List<Long> values = Stream.of(reached.split(" ")).map(Long::valueOf).toList();
        List<NodeId> servers = Given.ids(5).toList();
        Quorum quorum = new Quorum(
                new TreeSet<>(servers.subList(0, 3)),
                new TreeSet<>(servers.subList(Math.min(5, firstReplaced - 1), 5)));
        assertThat(quorum.reached(id -> values.get(servers.indexOf(id)))).isEqualTo(expected);
    }

    /** A voter in both sets receives one vote request. */
    @Test
    void theVotersOfBothHalvesAreAllVoters() {
        Quorum quorum = new Quorum(Set.of(TestCore.N3, TestCore.N1), Set.of(TestCore.N2, TestCore.N3));
        assertThat(quorum.all()).containsExactly(TestCore.N1, TestCore.N2, TestCore.N3);
    }

    @Test
    void aQuorumNamesItsVotersAsText() {
        assertThat(new Quorum(Set.of(TestCore.N1), Set.of())).hasToString("majority of [n1]");
        assertThat(new Quorum(Set.of(TestCore.N1), Set.of(TestCore.N2))).hasToString("majority of [n1] and of [n2]");
    }
}
