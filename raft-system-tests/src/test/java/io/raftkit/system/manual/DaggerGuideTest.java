package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.NodeOptions;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.Admission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The listings in {@code docs/guides/DAGGER.md} are compiled, and the modules that it names exist. */
class DaggerGuideTest {
    private static final Path PAGE = Path.of("../docs/guides/DAGGER.md");
    private static final Pattern LISTING = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern MODULE = Pattern.compile("(?m)^\\| `(\\w+Module)` \\| `([\\w.]+)` \\|");

    @SuppressWarnings("UnusedVariable")
    static void settings(RaftConfig config, Admission admission) {
        NodeOptions first = NodeOptions.of("n1", "n1=host1:7000", "n2=host2:7000", "n3=host3:7000")
                .with(node -> node.config(config).admission(admission).applicationVersion(2));

        NodeOptions added = NodeOptions.join("n4=host4:7000", "n1=host1:7000")
                .with(node -> node.config(config).applicationVersion(2));
    }

    /** {@link ProgramsIT} builds and runs the listing with a main method. */
    @Test
    void listingsEqualTheCompiledSource() throws IOException {
        Path source = Path.of("src/test/java", getClass().getName().replace('.', '/') + ".java");
        String compiled = withoutSpaces(Files.readString(source));
        List<String> printed = LISTING.matcher(Files.readString(PAGE))
                .results()
                .filter(listing -> !listing.group(1).contains("void main("))
                .map(listing -> withoutSpaces(listing.group(1)))
                .toList();
        assertThat(printed)
                .hasSize(1)
                .allSatisfy(listing -> assertThat(compiled).contains(listing));
    }

    @Test
    void modulesAreInThePackagesThatTheTableNames() throws IOException {
        List<String> modules = MODULE.matcher(Files.readString(PAGE))
                .results()
                .map(row -> "io.raftkit." + row.group(2) + "." + row.group(1))
                .toList();
        assertThat(modules)
                .hasSizeGreaterThan(5)
                .allSatisfy(name -> assertThat(Class.forName(name)).hasAnnotation(dagger.Module.class));
    }

    private static String withoutSpaces(String text) {
        return text.replaceAll("\\s", "");
    }
}
