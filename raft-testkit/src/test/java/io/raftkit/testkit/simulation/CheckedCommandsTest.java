package io.raftkit.testkit.simulation;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;

/** A typed state machine in a simulation: its entries have stamps, and its nodes refuse some commands. */
@Tag("full")
class CheckedCommandsTest {
    private static final Codec<Long> NUMBERS =
            Codec.of(value -> Bytes.utf8(value.toString()), encoded -> Long.valueOf(encoded.toUtf8()));

    private static final class Sum implements TypedStateMachine<Long, String, Long> {
        private long sum;

        @Override
        public Long apply(ApplyContext context, Long command) {
            sum += command;
            return sum;
        }

        @Override
        public Long query(String query) {
            return sum;
        }

        @Override
        public Capture capture() {
            long captured = sum;
            return target -> new DataOutputStream(target).writeLong(captured);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            sum = new DataInputStream(source).readLong();
        }
    }

    @RepeatedTest(12)
    void replicasAgreeWhileClientsSendGarbage(RepetitionInfo seed) {
        Simulation.of(seed.getCurrentRepetition())
                .stateMachine(() -> new Protocol<>(NUMBERS, Codec.TEXT, NUMBERS).stateMachine(new Sum()))
                .commands(random -> Bytes.utf8(random.nextInt(10) == 0 ? "garbage" : "" + random.nextInt(100)))
                .queries(random -> Bytes.EMPTY)
                .run();
    }
}
