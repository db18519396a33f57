package io.raftkit;

import static io.raftkit.SharedSnapshotsTest.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Text;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which of several {@link StateMachines} are told of ended sessions. The third begins with application version 2. */
class EndedSessionsTest {
    private final StateMachines all = three();

    /** Notes the numbers of ended sessions. */
    private static final class Ended extends Text {
        @Override
        public void sessionEnded(ApplyContext context, long session) {
            replace(text() + session);
        }
    }

    private static StateMachines three() {
        return StateMachines.of("a", new Ended()).and("b", new Ended()).and("c", new Ended(), 2);
    }

    private static ApplyContext at(int features, int applicationVersion) {
        return new ApplyContext(1, 1, 1, 0, applicationVersion, event -> {}, features);
    }

    private static List<String> told(StateMachines machines) {
        return Stream.of("a", "b", "c")
                .map(name -> machines.query(MachinePrefix.of(name).header()).toUtf8())
                .toList();
    }

    private void useSecond(ApplyContext context) {
        all.apply(context, MachinePrefix.of("b").header());
    }

    @Test
    void eachIsToldFromTheVersionThatIntroducesIt() {
        all.sessionEnded(at(Levels.REVISED_RULES, 1), 1);
        useSecond(at(Levels.REVISED_RULES, 1));
        all.sessionEnded(at(Levels.REVISED_RULES, 1), 2);
        assertThat(told(all)).containsExactly("12", "12", "");

        all.sessionEnded(at(Levels.REVISED_RULES, 2), 3);
        assertThat(told(all)).containsExactly("123", "123", "3");
    }

    @Test
    void oneThatWasToldButHadNoCommandIsInTheSnapshot() throws IOException {
        all.sessionEnded(at(Levels.REVISED_RULES, 2), 1);
        StateMachines restored = three();
        restored.restore(snapshot(all));
        assertThat(told(restored)).containsExactly("1", "1", "1");
    }

    @Test
    void entriesOfTheEarlierLevelHaveTheirEarlierEffect() {
        all.sessionEnded(at(Levels.SESSIONS, 1), 1);
        useSecond(at(Levels.SESSIONS, 1));
        all.sessionEnded(at(Levels.SESSIONS, 1), 2);
        assertThat(told(all)).containsExactly("12", "2", "2");

        useSecond(at(Levels.SESSIONS, 2));
        all.sessionEnded(at(Levels.REVISED_RULES, 2), 3);
        assertThat(told(all)).containsExactly("123", "23", "23");
    }

    /** Servers that get a new state machine replay different parts of the log. */
    @Test
    void oneThatComesIntoForceAtTheNewLevelBeginsEmptyWhateverWasReplayed() throws IOException {
        useSecond(at(Levels.SESSIONS, 1));
        all.sessionEnded(at(Levels.SESSIONS, 1), 1);
        StateMachines restored = three();
        restored.restore(snapshot(all));

        for (StateMachines each : List.of(all, restored)) {
            each.apply(at(Levels.REVISED_RULES, 1), Bytes.EMPTY);
            each.sessionEnded(at(Levels.REVISED_RULES, 2), 2);
            assertThat(told(each)).containsExactly("12", "12", "2");
        }
    }
}
