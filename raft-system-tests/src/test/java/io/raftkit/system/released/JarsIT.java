package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class JarsIT {
    static List<String> modules() {
        return Build.CURRENT.modules();
    }

    @ParameterizedTest
    @MethodSource("modules")
    void jarHasItsVersionAndTheLicence(String module) throws IOException {
        try (JarFile jar = new JarFile(Build.CURRENT.jar(module).toFile())) {
            assertThat(jar.getManifest().getMainAttributes().getValue("Implementation-Version"))
                    .isEqualTo(Build.CURRENT.version());
            assertThat(jar.getInputStream(jar.getEntry("META-INF/LICENSE")))
                    .hasBinaryContent(Files.readAllBytes(Build.CURRENT.root().resolve("LICENSE")));
        }
    }
}
