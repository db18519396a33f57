package io.raftkit.system.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Applications that are modules, with all their libraries on the module path. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("packaging")
@Tag("serial") // shares target/consumers
class ModulePathIT {
    private static final Pattern FLAG = Pattern.compile("start Java with --add-modules ([\\w.,]+\\w)");

    private static final Project ALL = Project.named("modules")
            .dependingOn("raft-storage-mapdb", "raft-snapshot", "raft-transport-netty", "raft-client", "raft-metrics")
            .dependingOn("org.slf4j:slf4j-simple:2.0.20", "com.github.luben:zstd-jni:1.6.0-3")
            .dependingOn("com.fasterxml.jackson.core:jackson-databind:2.23.1")
            .alsoRunning("ClientOfOneNode", "TypedCommand", "DeclaredState");

    /** Has the log without the libraries of MapDB's collections, the automatic modules of Netty 4.1, and Jackson 3. */
    private static final Project OTHER = Project.named("modules-other")
            .managing("io.netty:netty-bom:4.1.100.Final")
            .dependingOn("raft-coordination" + Project.LOG_ONLY, "org.slf4j:slf4j-simple:2.0.20")
            .dependingOn("tools.jackson.core:jackson-databind:3.0.4")
            .alsoRunning("TypedCommand");

    private static final String NODE = "requires io.raftkit.storage.mapdb; requires io.raftkit.snapshot;"
            + " requires io.raftkit.transport.netty;";
    private static final String REST = NODE + " requires io.raftkit.client; requires io.raftkit.metrics;"
            + " requires com.fasterxml.jackson.databind;"
            + " opens demo to com.fasterxml.jackson.databind, io.raftkit.core;";

    @TempDir
    private Path work;

    @BeforeAll
    static void resolve() throws Exception {
        Consumers.resolve(List.of(ALL, OTHER));
    }

    @Test
    void nodesAndClientsNeedNoFlag() throws Exception {
        assertWorks(ALL, run(ALL, REST, List.of()));
    }

    @Test
    void theOtherLinesOfNettyAndJacksonNeedNoFlag() throws Exception {
        String descriptor = "requires io.raftkit.coordination;" // which implies the transport and the stores
                + " requires tools.jackson.databind; opens demo to tools.jackson.databind;";

        assertWorks(OTHER, run(OTHER, descriptor, List.of()));
    }

    @Test
    void optionalLibrariesWorkWithTheFlagsThatTheErrorsName() throws Exception {
        Project project = new Project(ALL.name(), "", List.of(), List.of(), List.of("StateOnDisk"));
        List<String> flags = new ArrayList<>();
        for (String expected : List.of("kotlin.stdlib,com.google.common", "com.github.luben.zstd_jni")) {
            String printed = run(project, REST, flags).printed();
            Matcher flag = FLAG.matcher(printed);
            assertThat(flag.find()).as(printed).isTrue();
            assertThat(flag.group(1)).isEqualTo(expected);
            flags.add("--add-modules=" + expected);
        }

        assertWorks(project, run(project, REST, flags));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void epollWorksWithTheFlagsOfTheManual() throws Exception {
        String manual = Files.readString(SeparateMaven.ROOT.resolve("docs/reference/COMPATIBILITY.md"));
        Matcher modules = Pattern.compile("\n\\| epoll[^|]*\\| `([^`]+)`").matcher(manual);
        Matcher access = Pattern.compile("`(--enable-native-access=io[^`]+)`").matcher(manual);
        assertThat(modules.find()).isTrue();
        assertThat(access.find()).isTrue();
        Project project = ALL.alsoRunning("OnEpoll");

        Outcome outcome = run(project, REST, List.of("--add-modules=" + modules.group(1), access.group(1)));

        assertWorks(project, outcome);
        assertThat(outcome.printed()).doesNotContain("A restricted method");
    }

    private static void assertWorks(Project project, Outcome outcome) {
        assertThat(outcome.status()).as(outcome.printed()).isZero();
        assertThat(outcome.printed())
                .contains(project.parts().stream().map(part -> part + " works").toList())
                .doesNotContain("ERROR");
    }

    private Outcome run(Project project, String descriptor, List<String> flags) throws Exception {
        Path directory = Files.createTempDirectory(work, "run");
        Path source = Files.writeString(directory.resolve("module-info.java"), "module demo { " + descriptor + " }");
        String libraries = Consumers.libraries(project);
        Path classes = Consumers.compile(project, directory, List.of("--module-path", libraries, source.toString()));
        List<String> arguments = new ArrayList<>(flags);
        arguments.addAll(List.of("--module-path", classes + File.pathSeparator + libraries, "-m", "demo/demo.Main"));
        return Consumers.java(project, directory, arguments);
    }
}
