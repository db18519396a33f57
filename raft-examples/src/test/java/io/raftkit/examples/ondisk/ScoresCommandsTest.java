package io.raftkit.examples.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScoresCommandsTest {
    private long index;

    @Test
    void aMalformedCommandHasAResultAndChangesNothing(@TempDir Path directory) throws Exception {
        try (Scores scores = new Scores(directory)) {
            for (String command : List.of("", "7", "ada", "ada ", "ada seven", "ada 1 2")) {
                assertThat(apply(scores, command)).as(command).isEqualTo("expected a name and a number");
            }
            assertThat(apply(scores, "ada 7")).isEqualTo("7");
        }
    }

    private String apply(Scores scores, String command) {
        return scores.apply(new ApplyContext(++index, 1, 0), Bytes.utf8(command))
                .toUtf8();
    }
}
