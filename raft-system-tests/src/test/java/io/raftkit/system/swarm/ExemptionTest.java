package io.raftkit.system.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ExemptionTest {
    @ParameterizedTest
    @EnumSource
    void theManualHasTheSectionThatDocumentsIt(Exemption exemption) throws IOException {
        String[] pageAndSection = exemption.limitation.split("#", 2);

        assertThat(Files.readAllLines(Path.of("../docs", pageAndSection[0])))
                .map(line ->
                        line.toLowerCase(Locale.ROOT).replaceFirst("^#+ ", "#").replace(' ', '-'))
                .contains("#" + pageAndSection[1]);
    }
}
