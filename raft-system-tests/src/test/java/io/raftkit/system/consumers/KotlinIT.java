package io.raftkit.system.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands in Kotlin arrive whole or are refused, and stop no node. The project stays in {@code target/kotlin}. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("packaging")
@Tag("serial") // fills both cores
class KotlinIT {
    private static final Path DIRECTORY = Path.of("target/kotlin").toAbsolutePath();
    private static final String KOTLIN = "2.5.0";
    private static final String JACKSON_2 = "jackson-databind-2";
    private static final String JACKSON_3 = "jackson-databind-3";
    private static final List<String> CLASSES =
            List.of("Deposit: Deposit(account=a, amount=5)", "Block: Block(account=a, isBlocked=true)");

    @BeforeAll
    static void compile() throws Exception {
        Project project = Project.named("kotlin")
                .managing("org.jetbrains.kotlin:kotlin-bom:" + KOTLIN)
                .dependingOn(
                        "raft-core",
                        "com.fasterxml.jackson.module:jackson-module-kotlin:2.23.1",
                        "tools.jackson.module:jackson-module-kotlin:3.3.1");
        String build = "<build><sourceDirectory>" + Consumers.SOURCES.resolve("kotlin") + "</sourceDirectory></build>";
        SeparateMaven.write(
                DIRECTORY.resolve("pom.xml"),
                project.pom(SeparateMaven.version()).replace("</project>", build + "</project>"));
        new SeparateMaven(DIRECTORY, List.of("raft-core"))
                .run(
                        DIRECTORY,
                        "org.jetbrains.kotlin:kotlin-maven-plugin:" + KOTLIN + ":compile",
                        "-Dkotlin.compiler.jvmTarget=25",
                        "-Dkotlin.compiler.daemon=false",
                        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                        "-Dmdep.outputFile=libraries.txt");
    }

    @ParameterizedTest(name = "without {0}")
    @ValueSource(strings = {JACKSON_2, JACKSON_3})
    void standardMapperRefusesWhatWouldArriveChanged(String absent) throws Exception {
        String printed = run("standard", absent);

        assertThat(printed)
                .containsPattern("Deposit: .*IllegalArgumentException.*Jackson cannot")
                .containsPattern("Block: .*does not map the field demo.Block.isBlocked");
    }

    @Test
    void moduleOfJackson2ReadsAllDataClasses() throws Exception {
        assertThat(run("module2", JACKSON_3)).contains(CLASSES);
    }

    @Test
    void moduleOfJackson3ReadsAllDataClasses() throws Exception {
        assertThat(run("module3", JACKSON_2)).contains(CLASSES);
    }

    /** Also checks the commands that work with every codec. */
    private static String run(String codec, String absent) throws Exception {
        String libraries = Files.readString(DIRECTORY.resolve("libraries.txt")).strip();
        String classPath = Stream.concat(Stream.of("target/classes"), Stream.of(libraries.split(File.pathSeparator)))
                .filter(jar -> !jar.contains(absent))
                .collect(Collectors.joining(File.pathSeparator));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Outcome outcome = Outcome.of(
                new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, "demo.CommandsKt", codec)
                        .directory(DIRECTORY.toFile()),
                DIRECTORY.resolve(codec + "-without-" + absent + ".txt"));
        assertThat(outcome.status()).as(outcome.printed()).isZero();
        assertThat(outcome.printed())
                .contains(
                        "Stored: Stored(account=a, isBlocked=true)",
                        "Marked: Marked(isBlocked=true)",
                        "Computed: Computed(amount=500)",
                        "Compared: compared",
                        "Batch: compared",
                        "Tested: tested",
                        "Urgent: urgent",
                        "demo.Annotate has state",
                        "Sized: 5",
                        "Close: closed");
        return outcome.printed();
    }
}
