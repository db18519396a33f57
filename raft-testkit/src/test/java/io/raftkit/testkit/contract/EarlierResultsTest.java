package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.codec.v1.EnvelopeV1;
import io.raftkit.codec.v1.RequestVoteV1;
import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.runtime.TypedCommand;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.testkit.simulation.FaultProfile;
import io.raftkit.testkit.simulation.Simulation;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Commands that need an id which an earlier command has returned, and the report of commands without an effect. */
class EarlierResultsTest {
    private static final String DETERMINISTIC = "theSameCommandsGiveTheSameResultsAndStateOnEveryServer";
    private static final String KIND = "  - the command " + EarlierResultsTest.class.getName() + ".";

    private static final Protocol<Command, String, String> PROTOCOL =
            new Protocol<>(Codec.of(EarlierResultsTest::encode, EarlierResultsTest::decode), Codec.TEXT, Codec.TEXT);

    sealed interface Command {}

    record Take() implements Command {}

    record Ack(long id) implements Command {}

    enum Upkeep implements Command {
        EXPIRE,
        PURGE
    }

    record State(List<Long> taken, long expiry, int endedSessions) {}

    /** No query shows its state, the end of a session changes it, and its timer is due only after the whole log. */
    static class Queue extends DeclaredStateMachine<Command, String, String, State> {
        Queue() {
            super(new State(List.of(), 0, 0));
        }

        @Override
        public String apply(ApplyContext context, Command command) {
            State old = state();
            if (command instanceof Take) {
                long expiry = context.timestamp() + Duration.ofDays(365).toMillis();
                List<Long> taken = new ArrayList<>(old.taken());
                taken.add(context.timestamp());
                setState(new State(taken, expiry, old.endedSessions()));
                return Long.toString(context.timestamp());
            } else if (command instanceof Ack ack && old.taken().contains(ack.id())) {
                acknowledge(ack.id());
            } else if (command == Upkeep.EXPIRE && old.expiry() <= context.timestamp()) {
                setState(new State(old.taken(), 0, old.endedSessions()));
            }
            return "0";
        }

        void acknowledge(long id) {
            List<Long> taken =
                    state().taken().stream().filter(each -> each != id).toList();
            setState(new State(taken, state().expiry(), state().endedSessions()));
        }

        @Override
        public void sessionEnded(ApplyContext context, long session) {
            setState(new State(state().taken(), state().expiry(), state().endedSessions() + 1));
        }

        @Override
        public Optional<TimedCommand<Command>> nextTimer() {
            long expiry = state().expiry();
            return expiry == 0 ? Optional.empty() : Optional.of(new TimedCommand<>(expiry, Upkeep.EXPIRE));
        }

        @Override
        public String query(String query) {
            return "";
        }
    }

    static final class BrokenQueue extends Queue {
        @Override
        void acknowledge(long id) {
            throw new IllegalStateException("broken Ack");
        }
    }

    static class GuessesIds extends StateMachineContract {
        @Override
        protected StateMachine create() {
            return PROTOCOL.stateMachine(new BrokenQueue());
        }

        @Override
        protected Bytes anyCommand(RandomGenerator random) {
            return guess(random);
        }

        @Override
        protected Bytes anyQuery(RandomGenerator random) {
            return Bytes.EMPTY;
        }
    }

    static class UsesResults extends GuessesIds {
        @Override
        protected Bytes anyCommandAfter(RandomGenerator random, List<Bytes> results) {
            return after(random, results);
        }
    }

    static class OfACorrectQueue extends UsesResults {
        @Override
        protected StateMachine create() {
            return PROTOCOL.stateMachine(new Queue());
        }
    }

    static class WithoutComparableCaptures extends OfACorrectQueue {
        @Override
        protected boolean capturesHoldSystemTimes() {
            return true;
        }
    }

    @Test
    void contractFindsABrokenCommandOnlyWithTheIdFromAnEarlierResult() {
        assertThat(ContractRun.of(GuessesIds.class, DETERMINISTIC).passed()).isOne();
        assertThat(ContractRun.of(UsesResults.class, DETERMINISTIC).complaints())
                .singleElement()
                .asString()
                .contains("would stop the node", "broken Ack");
    }

    @Test
    void simulationFindsABrokenCommandOnlyWithTheIdFromAnEarlierResult() {
        simulation(BrokenQueue::new).commands(EarlierResultsTest::guess).run();

        assertThatThrownBy(simulation(BrokenQueue::new).commandsAfter(EarlierResultsTest::after)::run)
                .isInstanceOf(AssertionError.class)
                .hasStackTraceContaining("broken Ack");
    }

    @Test
    void eachRunOfASimulationBeginsWithoutResults() {
        Simulation simulation = simulation(Queue::new).commandsAfter(EarlierResultsTest::after);

        assertThat(simulation.run()).isEqualTo(simulation.run());
    }

    @Test
    void reportListsExactlyTheKindsThatNeverChangedTheState() {
        String neverGenerated = KIND + "Upkeep.PURGE: it was never generated";

        assertThat(commandsNotCheckedBy(GuessesIds.class))
                .map(gap -> gap.replaceFirst("\\d+ commands", "N commands"))
                .containsExactly(
                        KIND + "Ack: it never changed the state in a sample of its N commands. If it needs an earlier"
                                + " result, override anyCommandAfter",
                        neverGenerated);
        assertThat(commandsNotCheckedBy(OfACorrectQueue.class)).containsExactly(neverGenerated);
    }

    @Test
    void reportClaimsNothingAboutAStateThatItSeesOnlyThroughQueries() {
        assertThat(commandsNotCheckedBy(WithoutComparableCaptures.class))
                .anyMatch(gap -> gap.startsWith(KIND + "Ack: it never changed the answer of a query"))
                .noneMatch(gap -> gap.contains("the state"));
    }

    @Test
    void eachCaseOfAProtobufMessageIsAKind() {
        EnvelopeV1 message = EnvelopeV1.newBuilder()
                .setRequestVote(RequestVoteV1.getDefaultInstance())
                .build();
        TypedCommand command = new TypedCommand(new Object(), message);

        assertThat(CommandKinds.of(command)).endsWith("EnvelopeV1.KindCase.REQUEST_VOTE");
        assertThat(CommandKinds.declaredBeside(command))
                .contains(CommandKinds.of(command))
                .hasSize(EnvelopeV1.KindCase.values().length - 1);
    }

    private static List<String> commandsNotCheckedBy(Class<?> contract) {
        return ContractRun.gapsOf(contract, DETERMINISTIC)
                .lines()
                .filter(gap -> gap.contains("command"))
                .toList();
    }

    private static Simulation simulation(Supplier<Queue> queues) {
        return Simulation.of(1)
                .nodes(3)
                .clients(3)
                .duration(Duration.ofSeconds(10))
                .faults(FaultProfile.NONE)
                .stateMachine(() -> PROTOCOL.stateMachine(queues.get()));
    }

    private static Bytes guess(RandomGenerator random) {
        return PROTOCOL.command(random.nextBoolean() ? new Take() : new Ack(-random.nextInt(1, 100)));
    }

    private static Bytes after(RandomGenerator random, List<Bytes> results) {
        if (results.isEmpty() || random.nextBoolean()) {
            return guess(random);
        }
        String id = PROTOCOL.result(results.get(random.nextInt(results.size())));
        return PROTOCOL.command(new Ack(Long.parseLong(id)));
    }

    private static Bytes encode(Command command) {
        return Bytes.utf8(command instanceof Ack ack ? Long.toString(ack.id()) : command.toString());
    }

    private static Command decode(Bytes command) {
        return switch (command.toUtf8()) {
            case "Take[]" -> new Take();
            case "EXPIRE", "PURGE" -> Upkeep.valueOf(command.toUtf8());
            default -> new Ack(Long.parseLong(command.toUtf8()));
        };
    }
}
