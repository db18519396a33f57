package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestSourcesTest {
    private static final String PLAIN = "module/src/test/java/Plain.java";
    private static final String READER = "module/src/test/java/Reader.java";
    private static final String RESOURCE = "module/src/test/resources/golden.txt";

    private final TestSources sources;

    TestSourcesTest(@TempDir Path released, @TempDir Path current) throws IOException {
        sources = new TestSources(released, current);
        for (Path root : List.of(released, current)) {
            write(root.resolve(PLAIN), "");
            write(root.resolve(READER), "getResource(name)");
            write(root.resolve(RESOURCE), "");
        }
    }

    @Test
    void anAddedResourceChangesNothing() throws IOException {
        write(sources.current().resolve(RESOURCE + ".new"), "");
        assertThat(changed()).isEmpty();
    }

    @Test
    void anEditedOrDeletedSourceHasChanged() throws IOException {
        write(sources.current().resolve(PLAIN), "edited");
        assertThat(changed()).containsExactly(PLAIN);
        Files.delete(sources.current().resolve(READER));
        assertThat(changed()).containsExactly(PLAIN, READER);
    }

    @Test
    void anEditedResourceChangesOnlyItsReaders() throws IOException {
        write(sources.current().resolve(RESOURCE), "edited");
        assertThat(changed()).containsExactly(READER);
    }

    private Stream<String> changed() {
        return Stream.of(PLAIN, READER)
                .filter(file -> sources.hasChanged(sources.released().resolve(file)));
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
