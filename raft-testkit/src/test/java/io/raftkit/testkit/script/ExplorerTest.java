package io.raftkit.testkit.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code PlantedExploredBugsTest} in raft-system-tests shows that the explorer finds bugs. */
class ExplorerTest {
    @Test
    @Tag("full")
    void tenMillionStepsViolateNothing() {
        Explorer explorer = new Explorer(0);
        assertThat(explorer.search(10_000_000).map(Finding::shrunk).map(Finding::transcript))
                .isEmpty();
        assertThat(explorer.states()).isGreaterThan(5_000);
    }

    @Test
    void seedDecidesTheWholeExploration() {
        Explorer first = new Explorer(7);
        Explorer second = new Explorer(7);
        assertThat(first.search(30_000)).isEmpty();
        assertThat(second.search(30_000)).isEmpty();
        assertThat(first.states()).isGreaterThan(100);
        assertThat(second).hasToString(first.toString());
    }

    /** The file prints its output and parses its commands, which the explorer does not. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void scriptOfARunReachesTheSameState(long seed) {
        Opening opening = new Opening(seed);
        RandomGenerator random = new SplittableRandom(seed);
        List<Move> moves = Stream.generate(() -> Move.draw(opening.weights, random))
                .limit(30)
                .toList();
        ExploredCluster explored = new ExploredCluster(opening.names, step -> {});
        ExploredRun run = new ExploredRun(seed, moves, new Ending(seed, List.of(), false, true));
        assertThat(run.play(opening, explored, made -> {})).isEmpty();

        String script = explored.script().stream()
                .map(block -> String.join("\n", block) + "\n----\n\n")
                .collect(Collectors.joining());
        String states = explored.servers().stream()
                .map(server -> server.describe() + "\n")
                .collect(Collectors.joining());
        assertThat(Script.parse(script + "status\n----\n").run()).endsWith("status\n----\n" + states);
    }

    @Test
    void transcriptOfAFindingIsAScriptThatFailsAlike() {
        List<List<String>> script = List.of(
                List.of("strict", "cluster n1 n2 n3", "leader n1"),
                List.of("forge n1 > n2 RequestVote term 9000000000000, last 1@1", "deliver n2"));
        ExploredRun run = new ExploredRun(0, List.of(), new Ending(0, List.of(), false, false));

        String transcript = new Finding(run, script, new AssertionError()).transcript();

        assertThat(transcript)
                .containsSubsequence("leader n1\n----", "(forged)", "FAILS: No False Alarm: n2 suspects n1");
        assertThatThrownBy(() -> Script.parse(transcript).run()).hasMessageContaining("No False Alarm");
    }
}
