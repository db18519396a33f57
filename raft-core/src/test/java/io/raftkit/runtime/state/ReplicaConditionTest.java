package io.raftkit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.state.Divergence.Verdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaConditionTest {
    private static final String BY_CONTENT_AND_ACTIVITY = """
        INTACT     APPLYING         apply read commit snapshot lead
        INTACT     CHOOSING_SOURCE  apply read commit
        INTACT     FETCHING               read commit
        CORRUPT    APPLYING         apply read commit
        CORRUPT    CHOOSING_SOURCE  apply read commit
        CORRUPT    FETCHING               read commit
        UNUSABLE   APPLYING
        UNUSABLE   CHOOSING_SOURCE
        UNUSABLE   FETCHING
        RESTORING  APPLYING                                    lead
        RESTORING  CHOOSING_SOURCE
        RESTORING  FETCHING
        """;

    /** What each divergence forbids in addition. */
    private static final Map<Divergence, Set<String>> FORBIDDEN = Map.of(
            divergence(Verdict.SUSPECTED), Set.of(),
            divergence(Verdict.SUSPECTED, "n2", "n3"), Set.of("lead"),
            divergence(Verdict.UNDECIDED), Set.of(),
            divergence(Verdict.UNDECIDED, "n2", "n3"), Set.of("lead"),
            divergence(Verdict.OUTVOTED), Set.of("lead", "send", "linearizable"),
            divergence(Verdict.OUTVOTED, "n2", "n3"), Set.of("lead", "send", "linearizable"),
            divergence(Verdict.WRONG, "n2", "n3"), Set.of("lead", "send", "linearizable"));

    private static Divergence divergence(Verdict verdict, String... majority) {
        return new Divergence(
                new ReplicaDifference(NodeId.of("n1"), 1, 9, "n1 differs"),
                verdict,
                Stream.of(majority).map(NodeId::of).toList(),
                "");
    }

    @Test
    void everyReachableConditionHasTheListedAnswers() {
        Set<ReplicaCondition> reachable = new HashSet<>();
        visit(ReplicaCondition.HEALTHY, reachable);

        assertThat(reachable)
                .hasSize(5 * 3 * 8)
                .allSatisfy(each -> assertThat(answers(each)).isEqualTo(listed(each)));
    }

    private static void visit(ReplicaCondition from, Set<ReplicaCondition> seen) {
        if (!seen.add(from)) {
            return;
        }
        List<Supplier<ReplicaCondition>> transitions = new ArrayList<>(List.of(
                () -> from.corrupted("a file"),
                from::unusable,
                from::restoring,
                from::restored,
                from::replaced,
                from::choosingSource,
                from::fetching,
                from::rebuildEnded,
                from::agreeing));
        FORBIDDEN.keySet().forEach(found -> transitions.add(() -> from.differing(found)));
        for (Supplier<ReplicaCondition> transition : transitions) {
            try {
                visit(transition.get(), seen);
            } catch (IllegalStateException illegal) {
                // It leads nowhere.
            }
        }
    }

    private static Set<String> listed(ReplicaCondition condition) {
        Set<String> allowed = new HashSet<>(Set.of("send", "linearizable"));
        BY_CONTENT_AND_ACTIVITY
                .lines()
                .filter(line -> line.matches(condition.content() + " +" + condition.activity() + ".*"))
                .flatMap(line -> Stream.of(line.split(" +")).skip(2))
                .forEach(allowed::add);
        if (condition.damage() != null) {
            allowed.remove("lead");
        }
        if (condition.divergence() != null) {
            allowed.removeAll(FORBIDDEN.get(condition.divergence()));
        }
        return allowed;
    }

    private static Set<String> answers(ReplicaCondition condition) {
        Map<String, Boolean> all = Map.of(
                "apply",
                condition.canApply(),
                "read",
                condition.canRead(),
                "commit",
                condition.canCommit(),
                "snapshot",
                condition.canSnapshot(),
                "lead",
                condition.shouldLead(),
                "send",
                condition.canSendSnapshot(),
                "linearizable",
                condition.canReadLinearizably());
        return all.keySet().stream().filter(all::get).collect(Collectors.toSet());
    }

    @Test
    void illegalTransitionsThrow() {
        ReplicaCondition healthy = ReplicaCondition.HEALTHY;

        assertThatIllegalStateException().isThrownBy(healthy::unusable);
        assertThatIllegalStateException().isThrownBy(healthy::restored);
        assertThatIllegalStateException().isThrownBy(healthy::replaced);
        assertThatIllegalStateException().isThrownBy(healthy::rebuildEnded);
        assertThatIllegalStateException()
                .isThrownBy(
                        () -> healthy.differing(divergence(Verdict.WRONG)).differing(divergence(Verdict.UNDECIDED)));
    }
}
