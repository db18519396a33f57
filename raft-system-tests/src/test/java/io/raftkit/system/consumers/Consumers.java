package io.raftkit.system.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Builds and runs projects in {@code target/consumers}, where their POMs, class paths and output stay. One run of Maven
 * selects the libraries of all of them, because its start takes longer than a project.
 */
final class Consumers {
    static final Path SOURCES = Path.of("src/test/resources/consumers").toAbsolutePath();
    private static final Path DIRECTORY = Path.of("target/consumers").toAbsolutePath();
    private static final int PORTS = 12;
    private static final List<String> MODULES = List.of(
            "raft-core",
            "raft-storage-mapdb",
            "raft-snapshot",
            "raft-transport-netty",
            "raft-client",
            "raft-metrics",
            "raft-server",
            "raft-coordination",
            "raft-spring-boot-starter");

    private Consumers() {}

    /** Maven with the modules that applications use. */
    static SeparateMaven maven() throws IOException {
        return new SeparateMaven(DIRECTORY, MODULES);
    }

    /** Lets Maven select the libraries of these projects. */
    static void resolve(List<Project> projects) throws Exception {
        SeparateMaven maven = maven();
        for (Project project : projects) {
            SeparateMaven.write(directory(project).resolve("pom.xml"), project.pom(SeparateMaven.version()));
        }
        String modules =
                projects.stream().map(each -> "<module>" + each + "</module>").collect(Collectors.joining());
        SeparateMaven.write(DIRECTORY.resolve("pom.xml"), """
            <project xmlns="http://maven.apache.org/POM/4.0.0">
              <modelVersion>4.0.0</modelVersion>
              <groupId>com.example</groupId><artifactId>all</artifactId><version>1</version><packaging>pom</packaging>
              <modules>%s</modules>
            </project>
            """.formatted(modules));
        maven.run(
                DIRECTORY,
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                "-Dmdep.outputFile=libraries.txt");
        writeCertificates();
    }

    private static void writeCertificates() throws Exception {
        CertificateBuilder template = new CertificateBuilder().ecp256();
        X509Bundle authority = template.copy()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        SeparateMaven.write(DIRECTORY.resolve("tls/trust.pem"), authority.getCertificatePEM());
        for (String id : List.of("n1", "n2", "n3")) {
            X509Bundle own =
                    template.copy().subject("CN=node").addSanDnsName(id).buildIssuedBy(authority);
            SeparateMaven.write(DIRECTORY.resolve("tls/" + id + ".pem"), own.getCertificatePathPEM());
            SeparateMaven.write(DIRECTORY.resolve("tls/" + id + ".key"), own.getPrivateKeyPEM());
        }
    }

    static Path directory(Project project) {
        return DIRECTORY.resolve(project.name());
    }

    /** The jars that Maven has selected, as a class path or module path. */
    static String libraries(Project project) throws IOException {
        return Files.readString(directory(project).resolve("libraries.txt")).strip();
    }

    /** Compiles the project and runs it on the class path, with its data in the empty directory {@code work}. */
    static Outcome run(Project project, Path work, List<String> options) throws Exception {
        Path classes = compile(project, work, List.of("-cp", libraries(project)));
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(List.of("-cp", classes + File.pathSeparator + libraries(project), "demo.Main"));
        return java(project, work, arguments);
    }

    /** Compiles the parts of the project with these further arguments of javac, and returns the classes' directory. */
    static Path compile(Project project, Path work, List<String> more) {
        Path classes = work.resolve("classes");
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
        arguments.addAll(more);
        Stream.concat(Stream.of("Main"), project.parts().stream())
                .forEach(part -> arguments.add(SOURCES.resolve(part + ".java").toString()));
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new));
        assertThat(status).as(messages.toString(Charset.defaultCharset())).isZero();
        return classes;
    }

    /** Runs the parts of the project; {@code arguments} are those of the JVM, up to the main class. */
    static Outcome java(Project project, Path work, List<String> arguments) throws Exception {
        String ports = Stream.generate(() -> String.valueOf(LoopbackPorts.next()))
                .limit(PORTS)
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Dports=" + ports,
                "-Dcertificates=" + DIRECTORY.resolve("tls")));
        command.addAll(arguments);
        command.addAll(project.parts());
        return Outcome.of(
                new ProcessBuilder(command).directory(work.toFile()),
                directory(project).resolve("output.txt"));
    }
}
