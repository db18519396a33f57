package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A row of the table of releases in {@code docs/operations/UPGRADING.md}. */
public record Release(String version) {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (\\d+\\.\\d+\\.\\d+) \\| `\\p{XDigit}+` \\|");

    /** All releases, the oldest first. */
    public static List<Release> all() throws IOException {
        List<Release> all = ROW.matcher(Files.readString(Path.of("../docs/operations/UPGRADING.md")))
                .results()
                .map(row -> new Release(row.group(1)))
                .toList();
        assertThat(all).as("the releases in UPGRADING.md").startsWith(new Release("0.1.0"));
        return all;
    }

    /** The only release whose programs and processes must work with this build. */
    static Release last() throws IOException {
        List<Release> all = all();
        return all.get(all.size() - 1);
    }

    /** The build of this release from the repository's history. The stage {@code releases} builds only the last. */
    Build build() {
        Path root = Build.CURRENT.root().resolve("target/releases").resolve(version);
        assertThat(root).as("run .ci/run releases, which builds " + version).isDirectory();
        return new Build(root);
    }

    @Override
    public String toString() {
        return version;
    }
}
