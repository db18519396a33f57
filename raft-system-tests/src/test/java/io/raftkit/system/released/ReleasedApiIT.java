package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("releases")
class ReleasedApiIT {
    @Test
    void programsOfTheLastReleaseLinkAndCompileUnlessTheChangelogSaysOtherwise() throws IOException {
        Build release = Release.last().build();
        List<JarComparison> modules = release.modules().stream()
                .map(module -> new JarComparison(release.jar(module), Build.CURRENT.jar(module)))
                .toList();
        List<String> breaks =
                modules.stream().flatMap(module -> module.breaks().stream()).toList();

        assertThat(modules.stream().mapToInt(JarComparison::comparedTypes).sum())
                .as("compared types")
                .isGreaterThan(100);
        assertThat(Changelog.read().lacks(breaks))
                .as(() -> modules.stream().map(JarComparison::report).collect(Collectors.joining()) + Changelog.ADVICE)
                .isEmpty();
    }
}
