package io.raftkit.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings as people type and save them. */
class TextSourcesTest {
    private final GivenSettings given = new GivenSettings();
    private final Properties properties = new Properties();

    @ParameterizedTest
    @ValueSource(strings = {"RAFTKIT.KEEP", "RaftKit.keep", "RAFTKIT_KEEP", "raftkit-keep"})
    void propertyCountsInAnyLetterCase(String name) {
        properties.setProperty(name, "5");
        properties.setProperty("RaftKit.version", "not a setting");

        TextSources.readProperties(given, properties);

        assertThat(given.get(Settings.KEEP)).isEqualTo(5);
    }

    @Test
    void variableCountsInAnyLetterCase() {
        TextSources.readEnvironment(given, Map.of("raftkit_keep", "5"));

        assertThat(given.get(Settings.KEEP)).isEqualTo(5);
    }

    @Test
    void documentedSpellingWins() {
        properties.putAll(Map.of("raftkit.keep", "5", "RAFTKIT_KEEP", "6", "raftkit_keep", "7"));
        TextSources.readProperties(given, properties);
        assertThat(given.get(Settings.KEEP)).isEqualTo(5);

        TextSources.readEnvironment(given, Map.of("raftkit.keep", "5", "RAFTKIT_KEEP", "6", "raftkit_keep", "7"));
        assertThat(given.get(Settings.KEEP)).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "x-UTF-16LE-BOM"})
    void fileInUtf16IsRefusedWithTheCause(Charset encoding) throws IOException {
        properties.load(new ByteArrayInputStream("# settings\r\nraftkit.keep=5\r\n".getBytes(encoding)));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> TextSources.readProperties(given, properties))
                .withMessageContainingAll("UTF-16", "save it as UTF-8");
    }
}
