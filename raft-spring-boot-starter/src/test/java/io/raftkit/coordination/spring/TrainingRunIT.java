package io.raftkit.coordination.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/** Spring's training run, which is part of a build, needs nothing of the deployment and leaves no data. */
@Tag("full")
@Timeout(300)
class TrainingRunIT {
    @ImportAutoConfiguration(CoordinationAutoConfiguration.class)
    static class Application {
        static void main(String[] arguments) {
            SpringApplication.run(Application.class, arguments);
            System.exit(1); // Spring halts the JVM before
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id=n1 members=n1=:1,n2=:2,n3=:3 directory=data",
                "stateful-set.service=peers stateful-set.voters=3 directory=data admin-token-file=absent"
                        + " tls.certificate=absent tls.key=absent tls.trust=absent settings.https=true"
            })
    void startsNoRealNode(String properties, @TempDir Path image, @TempDir Path logs) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dspring.context.exit=onRefresh",
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName()));
        Stream.of(properties.split(" ", -1)).forEach(each -> command.add("--raftkit.coordination." + each));
        Path output = logs.resolve("output");

        int status = new ProcessBuilder(command)
                .directory(image.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();

        assertThat(status).as(Files.readString(output)).isZero();
        assertThat(image).isEmptyDirectory();
    }
}
