package io.raftkit.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.api.Test;

class NodeIdTest {
    @Test
    void anIdHasOnlyAsciiLettersDigitsDotsDashesAndUnderscores() {
        for (char c = 0; c < 0x200; c++) {
            String text = "n" + c;
            assertThat(catchThrowable(() -> NodeId.of(text)) == null).as(text).isEqualTo(text.matches("[\\w.-]+"));
        }
    }

    @Test
    void anIdHasOneTo64Characters() {
        assertThat(NodeId.of("n".repeat(64)).value()).hasSize(64);
        assertThatIllegalArgumentException().isThrownBy(() -> NodeId.of(""));
        assertThatIllegalArgumentException().isThrownBy(() -> NodeId.of("n".repeat(65)));
    }
}
