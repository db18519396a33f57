package io.raftkit.phrases;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "PT0S, 0 s",
        "PT1S, 1 s",
        "PT1.5S, 1.5 s",
        "PT1H, 3600 s",
        "PT0.1S, 100 ms",
        "PT-0.299S, -299 ms",
        "PT-0.000000001S, -0.000001 ms",
        "PT9223372036854775807S, 9223372036854775807 s"
    })
    void textIsExactBecauseItMayShowAValueThatIsJustOutOfRange(Duration time, String text) {
        assertThat(Durations.text(time)).isEqualTo(text);
    }
}
