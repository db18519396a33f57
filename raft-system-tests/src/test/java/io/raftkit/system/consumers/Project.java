package io.raftkit.system.consumers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The POM of an application, and the parts of the program in {@code src/test/resources/consumers} that it runs.
 * Artifacts are written {@code group:artifact[:version]}, those of RaftKit by their name alone.
 *
 * @param name the name of its directory
 * @param parent the parent POM, or empty
 * @param managed versions that the application chooses; a name that ends in {@code -bom} is imported
 * @param dependencies in the order of the POM, which decides between versions at the same depth
 * @param parts classes that implement {@code Callable}, in the order in which they run
 */
record Project(String name, String parent, List<String> managed, List<String> dependencies, List<String> parts) {
    /** Appended to a dependency, this gives it the exclusions that the manual shows. */
    static final String LOG_ONLY = " without collections";

    /** A project without dependencies that runs {@code ThreeNodes}. */
    static Project named(String name) {
        return new Project(name, "", List.of(), List.of(), List.of("ThreeNodes"));
    }

    Project withParent(String artifact) {
        return new Project(name, artifact, managed, dependencies, parts);
    }

    Project managing(String... artifacts) {
        return new Project(name, parent, plus(managed, artifacts), dependencies, parts);
    }

    Project dependingOn(String... artifacts) {
        return new Project(name, parent, managed, plus(dependencies, artifacts), parts);
    }

    Project alsoRunning(String... classes) {
        return new Project(name, parent, managed, dependencies, plus(parts, classes));
    }

    private static List<String> plus(List<String> present, String... more) {
        return Stream.concat(present.stream(), Stream.of(more)).toList();
    }

    String pom(String versionOfRaftKit) {
        return """
            <project xmlns="http://maven.apache.org/POM/4.0.0">
              <modelVersion>4.0.0</modelVersion>
              %s
              <groupId>com.example</groupId><artifactId>%s</artifactId><version>1</version>
              <dependencyManagement><dependencies>
            %s
              </dependencies></dependencyManagement>
              <dependencies>
            %s
              </dependencies>
            </project>
            """.formatted(
                        parent.isEmpty() ? "" : "<parent>" + coordinates(parent) + "<relativePath/></parent>",
                        name,
                        xml(plus(managed, "io.raftkit:raft-bom:" + versionOfRaftKit)),
                        xml(dependencies));
    }

    private static String xml(List<String> artifacts) {
        return artifacts.stream()
                .map(each -> "    <dependency>" + coordinates(each.contains(":") ? each : "io.raftkit:" + each)
                        + (each.endsWith(LOG_ONLY) ? exclusions() : "")
                        + (each.contains("-bom:") ? "<type>pom</type><scope>import</scope>" : "") + "</dependency>")
                .collect(Collectors.joining("\n"));
    }

    private static String exclusions() {
        try {
            String manual = Files.readString(SeparateMaven.ROOT.resolve("docs/guides/USING.md"));
            return manual.replaceFirst("(?s).*(<exclusions>.*</exclusions>).*", "$1");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String coordinates(String artifact) {
        String[] words = artifact.replace(LOG_ONLY, "").split(":", -1);
        return "<groupId>" + words[0] + "</groupId><artifactId>" + words[1] + "</artifactId>"
                + (words.length > 2 ? "<version>" + words[2] + "</version>" : "");
    }

    @Override
    public String toString() {
        return name;
    }
}
