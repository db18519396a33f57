package io.raftkit.server.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationFlagTest {
    @ParameterizedTest
    @CsvSource({
        "0s, PT0S",
        "600us, PT0.0006S",
        "500ms, PT0.5S",
        "1.5s, PT1.5S",
        "3 s, PT3S",
        "2m, PT2M",
        "0.25h, PT15M",
        "999999999m, PT999999999M"
    })
    void numberWithAUnitIsADuration(String text, Duration expected) {
        assertThat(DurationFlag.parse(text)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "3", "s", "-1s", ".5s", "1,5s", "1d", "3S", "1m30s", "0.0001us", "9999999999999999999h"})
    void otherTextIsNoDuration(String text) {
        assertThat(DurationFlag.parse(text)).isEmpty();
    }
}
