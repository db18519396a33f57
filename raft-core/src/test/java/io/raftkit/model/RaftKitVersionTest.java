package io.raftkit.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class RaftKitVersionTest {
    @Test
    void versionIsThatOfTheBuild() throws IOException {
        assertThat(RaftKitVersion.current()).matches("\\d+\\.\\d+\\.\\d+.*");
        assertThat(Files.readString(Path.of("pom.xml"))).contains("<version>" + RaftKitVersion.current() + "<");
    }
}
