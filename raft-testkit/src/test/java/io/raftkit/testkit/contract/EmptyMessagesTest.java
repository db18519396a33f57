package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.StateMachines;
import io.raftkit.codec.v1.EnvelopeV1;
import io.raftkit.codec.v1.RequestVoteV1;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.ProtobufCodec;
import io.raftkit.typed.Protocol;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The contract tries the empty protobuf message. */
class EmptyMessagesTest {
    private static final Protocol<EnvelopeV1, String, String> PROTOCOL =
            new Protocol<>(ProtobufCodec.of(EnvelopeV1.getDefaultInstance()), Codec.TEXT, Codec.TEXT);
    private static final Bytes VOTE = PROTOCOL.command(EnvelopeV1.newBuilder()
            .setRequestVote(RequestVoteV1.getDefaultInstance())
            .build());

    static class Careless extends DeclaredStateMachine<EnvelopeV1, String, String, String> {
        Careless() {
            super("");
        }

        @Override
        public String apply(ApplyContext context, EnvelopeV1 command) {
            return switch (command.getKindCase()) {
                case REQUEST_VOTE -> "granted";
                default -> throw new IllegalStateException("unknown kind");
            };
        }

        @Override
        public String query(String query) {
            return "";
        }
    }

    static class Careful extends Careless {
        @Override
        public void checkProposal(EnvelopeV1 command) {
            if (!command.hasRequestVote()) {
                throw new IllegalArgumentException("unknown kind");
            }
        }
    }

    @SuppressWarnings("JUnitMethodInvoked") // the contract is under test
    private static void run(Supplier<StateMachine> machines, Bytes command) {
        new StateMachineContract() {
            @Override
            protected StateMachine create() {
                return machines.get();
            }

            @Override
            protected Bytes anyCommand(RandomGenerator random) {
                return command;
            }

            @Override
            protected Bytes anyQuery(RandomGenerator random) {
                return Bytes.EMPTY;
            }
        }.anEmptyProtobufCommandStopsNoNode();
    }

    @Test
    void applyThatThrowsForTheEmptyMessageFailsUnlessTheMessageIsRefused() {
        assertThatThrownBy(() -> run(() -> PROTOCOL.stateMachine(new Careless()), VOTE))
                .hasMessageContainingAll("an empty protobuf command", "checkProposal", "unknown kind");
        run(() -> PROTOCOL.stateMachine(new Careful()), VOTE);
    }

    @Test
    void namedStateMachineGetsTheEmptyMessageToo() {
        Supplier<StateMachine> machines = () -> StateMachines.of("first", PROTOCOL.stateMachine(new Careful()))
                .and("second", PROTOCOL.stateMachine(new Careless()));

        assertThatThrownBy(() -> run(machines, MachinePrefix.of("second").on(VOTE)))
                .hasMessageContaining("an empty protobuf command");
    }
}
