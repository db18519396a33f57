package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.system.consumers.SeparateMaven;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Protobuf" of docs/guides/COMMANDS.md, in a project outside the checkout. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("packaging")
@Tag("serial") // fills both cores
class ProtobufGuideIT {
    private static final String PROTO = "src/main/protobuf/messages.proto";
    private static final String MACHINE = "src/main/java/Tickets.java";
    private static final String TEST = "src/test/java/TicketsTest.java";

    @TempDir
    private Path directory;

    @Test
    void upgradeTestAcceptsANewFieldAndFindsChangedBehaviour() throws Exception {
        String pom = ProgramsIT.listing("docs/guides/TUTORIAL.md", "<project");
        write("pom.xml", pom.replace("</plugins>", listing("protobuf-maven-plugin") + "</plugins>"));
        write(PROTO, listing("proto3"));
        write(MACHINE, listing("class Tickets "));
        write(TEST, listing("class TicketsTest"));
        SeparateMaven maven = new SeparateMaven(directory, TutorialIT.MODULES);
        assertThat(maven.run(project(), "test")).contains("Tests run: 1, Failures: 0");

        replace(PROTO, "oneof kind", "string note = 3; oneof kind");
        replace(MACHINE, "ProtobufCodec.of(Command.getDefaultInstance())", listing(".since(2"));
        replace(TEST, "Application.of(1", "Application.of(2");
        assertThat(maven.run(project(), "test")).contains("Tests run: 1, Failures: 0");

        replace(MACHINE, "- command.getRefund()", "- 2 * command.getRefund()");
        assertThatThrownBy(() -> maven.run(project(), "test")).hasMessageContaining("has different");
    }

    private static String listing(String text) throws IOException {
        return ProgramsIT.listing("docs/guides/COMMANDS.md", text);
    }

    private Path project() {
        return directory.resolve("project");
    }

    private void write(String file, String text) throws IOException {
        SeparateMaven.write(project().resolve(file), text);
    }

    private void replace(String file, String old, String replacement) throws IOException {
        String text = Files.readString(project().resolve(file));
        assertThat(text).contains(old);
        write(file, text.replace(old, replacement));
    }
}
