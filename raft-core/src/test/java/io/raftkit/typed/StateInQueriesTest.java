package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Holder;
import io.raftkit.model.Bytes;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A query runs on one node only, so a change of the declared state would make that replica diverge. */
class StateInQueriesTest {
    private static final Codec<String> TEXT = JsonCodec.of(String.class);
    private static final State INITIAL = new State(List.of("a"));

    record State(List<String> names) {}

    private final Holder<State> holder = new Holder<>(INITIAL) {
        @Override
        public String query(String query) {
            State before = state();
            setState(new State(List.of("a", query)));
            if (query.equals("fail")) {
                throw new ArithmeticException();
            }
            String answer = state().names().toString();
            if (query.equals("preview")) {
                setState(before);
            }
            return answer;
        }

        @Override
        public Optional<QueryCapture<String>> captureQuery(String query) {
            if (query.equals("capture")) {
                setState(new State(List.of()));
            }
            return Optional.empty();
        }
    };
    private final StateMachine machine = new Protocol<>(TEXT, TEXT, TEXT).stateMachine(holder);

    @Test
    void aQueryThatChangesTheStateFailsWithoutAnEffect() {
        assertThatIllegalStateException()
                .isThrownBy(() -> machine.query(TEXT.encode("b")))
                .withMessageContaining("setState");
        assertThat(holder.get()).isEqualTo(INITIAL);
    }

    @Test
    void aCaptureOfAQueryThatChangesTheStateFailsWithoutAnEffect() {
        assertThatIllegalStateException().isThrownBy(() -> machine.captureQuery(TEXT.encode("capture")));
        assertThat(holder.get()).isEqualTo(INITIAL);
    }

    @Test
    void aQueryThatThrowsAfterAChangeHasNoEffect() {
        assertThatThrownBy(() -> machine.query(TEXT.encode("fail"))).isInstanceOf(ArithmeticException.class);
        assertThat(holder.get()).isEqualTo(INITIAL);
    }

    @Test
    void aQueryMayUndoItsOwnChange() {
        Bytes answer = Answers.result(machine.query(TEXT.encode("preview")));

        assertThat(TEXT.decode(answer)).isEqualTo("[a, preview]");
        assertThat(holder.get()).isEqualTo(INITIAL);
    }
}
