package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkit.fixtures.Counter;
import io.raftkit.server.settings.GivenSettings;
import io.raftkit.server.settings.TextSources;
import io.raftkit.server.setup.Spelling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated("sets a system property that every server reads")
class RemovedSettingsTest {
    private final RaftServerBuilder builder = RaftServer.builder().stateMachine(new Counter());

    @ParameterizedTest
    @CsvSource({
        "openAdmin, true, admin token file",
        "openAdmin, false, admin token file",
        "separateTokens, true, count at all ports",
        "hashInTokens, true, replace each token that begins with #",
        "newestVersion, 2, remove it"
    })
    void removedSettingIsRefusedFromEverySource(String name, String value, String remedy) {
        Map<String, Consumer<String>> sources = Map.of(
                name,
                written -> builder.set(written, value),
                Spelling.FLAGS.of(name),
                written -> builder.arguments(written, value),
                Spelling.PROPERTIES.of(name),
                written -> builder.properties(property(written, value)),
                Spelling.VARIABLES.of(name),
                written -> TextSources.readEnvironment(new GivenSettings(), Map.of(written, value)));

        sources.forEach((written, source) -> assertThatIllegalArgumentException()
                .isThrownBy(() -> source.accept(written))
                .withMessageStartingWith(written + ": this setting no longer exists")
                .withMessageContaining(remedy));
    }

    private static Properties property(String name, String value) {
        Properties properties = new Properties();
        properties.setProperty(name, value);
        return properties;
    }

    @Test
    void clusterFileTakesNoRemovedSetting(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("cluster.json"), "{\"1\": {\"id\": 1, \"addr\": \":1\", \"openAdmin\": true}}");

        assertThatIllegalArgumentException()
                .isThrownBy(builder.id("1").clusterFile(file)::build)
                .withMessageContaining("unknown field \"openAdmin\"");
    }

    @Test
    void removedSystemPropertyFailsTheStart() {
        String property = "io.raftkit.showRouteFailures";
        System.setProperty(property, "true");
        try {
            assertThatIllegalArgumentException()
                    .isThrownBy(builder.inMemory()::build)
                    .withMessageContainingAll(property + " no longer exists", "the server's log");
        } finally {
            System.clearProperty(property);
        }
    }
}
