package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Relative links in the documentation lead to existing files and headings, and to every page. */
class LinksTest {
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern URL = Pattern.compile("[a-z]+:.*");
    private static final Pattern PAGE_PATH = Pattern.compile("docs/([\\w/-]+\\.md)");
    private static final Path DOCS = Path.of("../docs");

    @Test
    void everyRelativeLinkLeadsSomewhere() throws IOException {
        Path root = Objects.requireNonNull(Path.of("").toAbsolutePath().getParent(), "the module is in the project");
        List<Path> pages = pages(root);
        assertThat(pages).as("pages").hasSizeGreaterThan(20);

        List<String> broken = new ArrayList<>();
        int links = 0;
        for (Path page : pages) {
            for (String link : matches(LINK, page)) {
                if (!URL.matcher(link).matches()) {
                    links++;
                    if (!exists(page, link)) {
                        broken.add(root.relativize(page) + ": " + link);
                    }
                }
            }
        }
        assertThat(links).as("links").isGreaterThan(100);
        assertThat(broken).as("broken links").isEmpty();
    }

    @Test
    void readmeLeadsToBothIndexes() throws IOException {
        assertThat(linkedFrom(Path.of("../README.md"))).contains("docs/README.md");
        assertThat(linkedFrom(DOCS.resolve("README.md"))).contains("adr/README.md");
    }

    @Test
    void everyPageOfTheManualIsInTheIndex() throws IOException {
        List<String> pages = new ArrayList<>();
        for (String folder : List.of("guides", "operations", "reference", "internals")) {
            pages.addAll(namesOfPages(DOCS.resolve(folder), folder + "/"));
        }

        assertThat(pages).hasSizeGreaterThan(20).isSubsetOf(linkedFrom(DOCS.resolve("README.md")));
    }

    @Test
    void everyPageNamedInAMainSourceExists() throws IOException {
        int paths = 0;
        for (Path source : mainSources()) {
            for (String page : matches(PAGE_PATH, source)) {
                paths++;
                assertThat(DOCS.resolve(page)).as("named in %s", source).isRegularFile();
            }
        }
        assertThat(paths).as("paths").isGreaterThan(20);
    }

    @Test
    void everyDecisionIsInTheIndex() throws IOException {
        Path decisions = Path.of("").toAbsolutePath().resolveSibling("docs/adr");

        assertThat(namesOfPages(decisions, ""))
                .hasSizeGreaterThan(20)
                .isSubsetOf(linkedFrom(decisions.resolve("README.md")));
    }

    private static List<String> linkedFrom(Path page) throws IOException {
        return matches(LINK, page).stream().map(link -> link.split("#", 2)[0]).toList();
    }

    private static List<String> namesOfPages(Path folder, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> prefix + folder.relativize(file))
                    .filter(name -> name.endsWith(".md") && !name.endsWith("README.md"))
                    .toList();
        }
    }

    private static List<Path> mainSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path folder : modules.map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(folder)) {
                    files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
                }
            }
        }
        return sources;
    }

    private static List<Path> pages(Path root) throws IOException {
        try (Stream<Path> top = Files.list(root);
                Stream<Path> docs = Files.walk(root.resolve("docs"));
                Stream<Path> scripts = Files.walk(root.resolve("raft-testkit/src/test/resources"))) {
            return Stream.of(top, docs, scripts)
                    .flatMap(files -> files)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
    }

    private static boolean exists(Path page, String link) throws IOException {
        String[] fileAndAnchor = link.split("#", 2);
        Path file = fileAndAnchor[0].isEmpty() ? page : page.resolveSibling(fileAndAnchor[0]);
        return Files.exists(file)
                && (fileAndAnchor.length == 1
                        || matches(HEADING, file).stream()
                                .map(LinksTest::anchor)
                                .anyMatch(fileAndAnchor[1]::equals));
    }

    /** The anchor that GitHub gives a heading. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w\\- ]", "").replace(' ', '-');
    }

    private static List<String> matches(Pattern pattern, Path page) throws IOException {
        String text = CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
        return pattern.matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .toList();
    }
}
