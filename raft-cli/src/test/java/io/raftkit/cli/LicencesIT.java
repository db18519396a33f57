package io.raftkit.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The runnable jar is published, so it must contain the licences of its libraries. */
@Tag("full")
class LicencesIT {
    private final ZipFile jar;

    LicencesIT() throws IOException {
        jar = new ZipFile("target/raftkit.jar");
    }

    @AfterEach
    void close() throws IOException {
        jar.close();
    }

    @Test
    void filesOfTheSameNameAreJoined() throws IOException {
        assertThat(text("META-INF/LICENSE")).contains("Apache License");
        assertThat(text("META-INF/LICENSE.txt")).contains("QOS.ch", "Gil Tene");
        assertThat(text("META-INF/NOTICE")).contains("Jackson", "Micrometer");
        assertThat(text("META-INF/NOTICE.md")).contains("Jakarta");
    }

    @Test
    void textsThatTheLibrariesLackAreAdded() throws IOException {
        assertThat(text("META-INF/licenses/logback.txt")).contains("QOS.ch", "Eclipse Public License - v 2.0");
        assertThat(text("META-INF/licenses/protobuf.txt")).contains("Google Inc.", "Redistributions in binary form");
        assertThat(text("META-INF/licenses/zstd-jni.txt")).contains("Luben Karavelov", "Meta Platforms");
    }

    @Test
    void everyClassIsOfAListedLibrary() throws IOException {
        List<String> listed = Stream.of(text("META-INF/THIRD-PARTY.txt").split("\\s+"))
                .filter(word -> word.endsWith("/"))
                .toList();

        List<String> foreign = jar.stream()
                .map(entry -> entry.getName().replaceFirst("^META-INF/versions/[0-9]+/", ""))
                .filter(name -> name.endsWith(".class") && !name.startsWith("io/raftkit/"))
                .toList();

        assertThat(foreign).isNotEmpty();
        assertThat(foreign.stream().filter(name -> listed.stream().noneMatch(name::startsWith)))
                .as("classes of libraries that THIRD-PARTY.txt lacks")
                .isEmpty();
    }

    private String text(String name) throws IOException {
        ZipEntry entry = jar.getEntry(name);
        assertThat(entry).as(name).isNotNull();
        try (InputStream file = jar.getInputStream(entry)) {
            return new String(file.readAllBytes(), UTF_8);
        }
    }
}
