package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.libraries.Library;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CompatibilityGuideTest {
    @Test
    void errorsNameTheRangesOfTheTable() throws IOException {
        String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/reference/COMPATIBILITY.md"));

        for (Library library : Library.values()) {
            assertThat(page).contains("| " + library.title() + " | " + library.range() + " |");
        }
    }
}
