package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.simulation.oracle.OracleSelection;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Breaks a log store or state machine on purpose, and checks that the simulation finds it. */
@Tag("soak")
class CanaryTest {
    private static final int MAX_SEEDS = 2_000;

    /** First seed of the search for a double vote; few seeds reveal it. */
    private static final long VOTELESS_FROM = 113;

    @Test
    void reportingWritesAsDurableTooEarlyIsFound() {
        String found = firstFinding(seed -> Simulation.of(seed).logs(PrematureLog::new));

        assertThat(found).contains("property: Durable Before Sent");
    }

    /**
     * A follower that lost acknowledged entries may also just stop making progress. Such seeds are skipped, as they say
     * nothing about the oracles.
     */
    @Test
    void theLossOfAcknowledgedEntriesIsFound() {
        List<String> safety = List.of(
                "property: Leader Completeness",
                "property: State Machine Safety",
                "property: Log Matching",
                "property: Election Safety",
                "property: Equal States");

        String found = firstFinding(
                0,
                seed -> Simulation.of(seed).logs(PrematureLog::new).oracles(OracleSelection::findsConsequences),
                finding -> safety.stream().anyMatch(finding::contains));

        assertThat(found).contains("seed ");
    }

    @Test
    void aLogThatForgetsVotesLeadsToDoubleVotes() {
        String found = firstFinding(
                VOTELESS_FROM,
                seed -> Simulation.of(seed)
                        .sessions(0)
                        .logs(VotelessLog::new)
                        .oracles(OracleSelection::findsConsequences),
                finding -> true);

        assertThat(found).containsAnyOf("property: One Vote per Term", "property: Election Safety");
    }

    @Test
    void aNondeterministicStateMachineIsFound() {
        String found = firstFinding(seed -> Simulation.of(seed).stateMachine(NondeterministicMachine::new));

        assertThat(found).contains("Equal States");
    }

    @Test
    void theNodesThemselvesFindANondeterministicStateMachine() {
        String found = firstFinding(seed -> Simulation.of(seed)
                .nodes(3)
                .stateMachine(NondeterministicMachine::new)
                .oracles(OracleSelection::reportsChecksums));

        assertThat(found).contains("property: Equal Checksums", "in the results or events of entries");
    }

    /** No other oracle looks at events. */
    @Test
    void aStateMachineWhoseReplicasDifferOnlyInTheirEventsIsFound() {
        String found = firstFinding(seed -> Simulation.of(seed).nodes(3).stateMachine(TalkativeMachine::new));

        assertThat(found).contains("property: Equal Checksums");
    }

    private static final class TalkativeMachine extends NondeterministicMachine {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            context.publish(super.apply(context, command));
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }
    }

    /** Its results are always the same. */
    @Test
    void aStateMachineWhoseReplicasDifferOnlyInTheirAnswersIsFound() {
        String found = firstFinding(seed -> Simulation.of(seed).stateMachine(SecretiveMachine::new));

        assertThat(found).contains("Equal States", "answer the query");
    }

    private static final class SecretiveMachine extends NondeterministicMachine {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            super.apply(context, command);
            return Bytes.EMPTY;
        }
    }

    @Test
    void aFailureReportContainsTheSeedAndAReplayCommand() {
        String found = firstFinding(seed -> Simulation.of(seed).logs(PrematureLog::new));

        assertThat(found)
                .containsPattern("seed \\d+, virtual time \\d+\\.\\d+ s, event \\d+")
                .contains(
                        "-Dtest=CanaryTest#aFailureReportContainsTheSeedAndAReplayCommand",
                        "-Draftkit.seed=",
                        "last changes:",
                        "n1 starts");
        assertThat(found.lines().count()).isLessThan(60);
    }

    private static String firstFinding(LongFunction<Simulation> broken) {
        return firstFinding(0, broken, finding -> true);
    }

    private static String firstFinding(long from, LongFunction<Simulation> broken, Predicate<String> pendingTargets) {
        for (long seed = from; seed < from + MAX_SEEDS; seed++) {
            try {
                var _ = broken.apply(seed).run();
            } catch (AssertionError violation) {
                String finding = Objects.requireNonNull(violation.getMessage());
                if (pendingTargets.test(finding)) {
                    return finding;
                }
            }
        }
        throw new AssertionError("no failure in " + MAX_SEEDS + " seeds");
    }

    /** Reports writes as durable at once. */
    private static final class PrematureLog extends ForwardingLog {
        PrematureLog(LogStore log) {
            super(log);
        }

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            var _ = super.write(write);
            return CompletableFuture.completedStage(null);
        }
    }

    /** Returns a different result each time. */
    private static class NondeterministicMachine implements StateMachine {
        private static final AtomicLong RESULTS = new AtomicLong();

        private Bytes latest = Bytes.EMPTY;

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            latest = Bytes.utf8("mood " + RESULTS.incrementAndGet());
            return latest;
        }

        @Override
        public Bytes query(Bytes query) {
            return latest;
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }
}
