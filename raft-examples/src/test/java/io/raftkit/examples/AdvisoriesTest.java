package io.raftkit.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Compares the libraries on the class path with published advisories in the OSV format. The profile {@code advisories}
 * reads all for Maven; without it, only a sample is read.
 */
class AdvisoriesTest {
    private static final String SAMPLE = "/advisories-sample.json";

    private final ObjectMapper json = new ObjectMapper();

    private record Library(String name, String version) {
        static Library of(MatchResult jar) {
            return new Library(jar.group(1).replace('/', '.') + ":" + jar.group(2), jar.group(3));
        }

        boolean isIn(JsonNode affected) {
            if (!affected.at("/package/name").asString().equals(name)) {
                return false;
            }
            for (JsonNode each : affected.path("versions")) {
                if (each.asString().equals(version)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** One line for each advisory that affects a library, from a list of advisories, or a zip archive of them. */
    private List<String> known(InputStream source, boolean isArchive, List<Library> libraries) throws IOException {
        List<String> found = new ArrayList<>();
        if (!isArchive) {
            json.readTree(source).forEach(advisory -> add(advisory, libraries, found));
            return found;
        }
        ZipInputStream archive = new ZipInputStream(source);
        for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
            add(json.readTree(archive.readAllBytes()), libraries, found);
        }
        return found;
    }

    private static void add(JsonNode advisory, List<Library> libraries, List<String> found) {
        for (JsonNode affected : advisory.path("affected")) {
            libraries.stream()
                    .filter(library -> library.isIn(affected))
                    .map(library -> library.name() + " " + library.version() + ": "
                            + advisory.path("id").asString() + " "
                            + advisory.path("summary").asString())
                    .forEach(found::add);
        }
    }

    /** The local repository may have any name, so a library that is surely there shows where it is. */
    private static List<Library> onTheClassPath() {
        String classPath = System.getProperty("java.class.path").replace('\\', '/');
        String name = "[^" + File.pathSeparator + "]+";
        String repository = classPath.replaceFirst("(?s).*?(" + name + ")/info/picocli/picocli/.*", "$1");
        return Pattern.compile(Pattern.quote(repository) + "/(" + name + ")/([^/]+)/([^/]+)/[^/]+\\.jar")
                .matcher(classPath)
                .results()
                .map(Library::of)
                .toList();
    }

    private static InputStream sample() {
        return Objects.requireNonNull(AdvisoriesTest.class.getResourceAsStream(SAMPLE), SAMPLE);
    }

    @Test
    void advisoryNamesTheLibrariesThatItAffects() throws IOException {
        List<Library> libraries = List.of(
                new Library("com.github.luben:zstd-jni", "1.5.7-8"),
                new Library("com.github.luben:zstd-jni", "1.5.7-14"));

        assertThat(known(sample(), false, libraries))
                .containsExactly("com.github.luben:zstd-jni 1.5.7-8: SAMPLE-1 An invented advisory, to test how"
                        + " advisories are read");
    }

    @Test
    void noLibraryHasAKnownAdvisory() throws IOException {
        List<Library> libraries = onTheClassPath();
        assertThat(libraries).extracting(Library::name).contains("info.picocli:picocli");
        String source = System.getProperty("raftkit.advisories", "");
        if (source.isEmpty()) {
            assertThat(known(sample(), false, libraries)).isEmpty();
            return;
        }
        try (InputStream published = URI.create(source).toURL().openStream()) {
            assertThat(known(published, source.endsWith(".zip"), libraries)).isEmpty();
        }
    }
}
