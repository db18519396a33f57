package io.raftkit.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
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

    @ParameterizedTest
    @ValueSource(strings = {"RAFTKIT_CLIENT_TOKEN=secret", "RAFTKIT_CLIENT_TOKEN_FILE=", "RAFTKIT_HTTP_PORT=8001"})
    void misspeltOrEmptyVariableIsRefused(String variable) {
        String[] parts = variable.split("=", 2);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> TextSources.readEnvironment(given, Map.of(parts[0], parts[1])))
                .withMessageContaining(parts[0])
                .withMessageNotContaining("secret");
    }

    @Test
    void variablesOfOtherProgramsAreIgnored() {
        TextSources.readEnvironment(
                given,
                Map.of(
                        "RAFTKIT_SERVER", "host1:8001",
                        "RAFTKIT_COORDINATION_DIRECTORY", "/data",
                        "RAFTKIT_SERVICE_HOST", "10.0.0.1",
                        "RAFTKIT_HTTP_SERVICE_PORT_METRICS", "8000",
                        "RAFTKIT_NAME", "/web/raftkit",
                        "RAFTKIT_ENV_LANG", "C",
                        "RAFTKIT_PORT", "tcp://10.0.0.1:7000",
                        "RAFTKIT_PORT_7000_TCP_PROTO", "tcp"));

        assertThat(Settings.all()).noneMatch(given::has);
    }

    @Test
    void inMemoryIsRefusedBesideOtherMembers() {
        TextSources.readArguments(given, List.of("--in-memory", "--id=n1", "--members=n1=:1"));
        assertThat(Plans.of(given).others()).isEmpty();

        TextSources.set(given, "members", "n1=:1,n2=:2");

        assertThatThrownBy(() -> Plans.of(given)).hasMessageContaining("shares nothing with the other members");
    }
}
