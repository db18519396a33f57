package io.raftkit.system.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;

/**
 * Plants each bug of a folder into the simulated code, and checks that a simulation finds it within a limited number
 * of seeds. Also checks that the same seed finds nothing without the bug.
 *
 * <p>Every search starts at seed 0. A search that takes over a minute is reported, but does not fail, because its time
 * depends on the machine.
 *
 * <p>{@code -Draftkit.planted=NAME,NAME} tests only these bugs, {@code -Draftkit.planted.seeds=N} sets the number of
 * seeds. {@code -Draftkit.planted.findings=N} continues until N seeds have found the bug, which shows how
 * rare it is.
 */
final class PlantedBugs {
    static final Path CORE = Path.of("src/test/resources/planted/core");
    static final Path COORDINATION = Path.of("src/test/resources/planted/coordination");
    static final Path HOSTS = Path.of("src/test/resources/planted/hosts");
    static final Path JOBS = Path.of("src/test/resources/planted/jobs");
    static final Path FEATURES = Path.of("src/test/resources/planted/features");
    static final Path DISKS = Path.of("src/test/resources/planted/disks");
    static final Path LINKS = Path.of("src/test/resources/planted/links");
    static final Path EXPLORED = Path.of("src/test/resources/planted/explored");
    static final List<Path> FOLDERS = List.of(CORE, COORDINATION, HOSTS, JOBS, FEATURES, DISKS, LINKS, EXPLORED);

    private static final Duration LONG_SEARCH = Duration.ofMinutes(1);
    private static final int WANTED = Integer.getInteger("raftkit.planted.findings", 1);

    private final List<PlantedBug> bugs;
    private final int seeds;
    private final Class<? extends LongConsumer> simulation;

    /** The results without a bug. Many bugs are found by the same seeds. */
    private final Map<Run, Optional<SeedSearch.Finding>> withoutBugs = new ConcurrentHashMap<>();

    private @Nullable PatchedClassLoader unchanged;

    private record Run(List<String> features, long seed) {}

    /**
     * Reads the bugs.
     *
     * @param simulation a public class that runs a seed, and throws an {@link AssertionError} with a line {@code
     *     property: NAME} if it finds a bug
     * @param fewest how many bugs the folder has at least
     */
    PlantedBugs(Path folder, Class<? extends LongConsumer> simulation, int fewest) {
        this(folder, simulation, fewest, 10_000);
    }

    /** Searches at most {@code seeds} seeds for each bug, unless the option sets another number. */
    PlantedBugs(Path folder, Class<? extends LongConsumer> simulation, int fewest, int seeds) {
        this.seeds = Integer.getInteger("raftkit.planted.seeds", seeds);
        this.bugs = PlantedBug.in(folder);
        this.simulation = simulation;
        assertThat(bugs).hasSizeGreaterThanOrEqualTo(fewest);
    }

    /** Returns a test for each bug. */
    Stream<DynamicTest> areFound() {
        String names = System.getProperty("raftkit.planted");
        List<String> only = names == null ? List.of() : List.of(names.split(",", -1));
        assertThat(only).as("names of planted bugs").allMatch(PlantedBugs::exists);
        return bugs.stream()
                .filter(bug -> only.isEmpty() || only.contains(bug.name()))
                .map(bug -> DynamicTest.dynamicTest(bug.name(), () -> isFound(bug)));
    }

    private static boolean exists(String name) {
        return FOLDERS.stream().anyMatch(folder -> Files.exists(folder.resolve(name + ".bug")));
    }

    private void isFound(PlantedBug bug) throws InterruptedException {
        LongConsumer patched = load(bug.plantIn(Sources::read)).create(simulation, bug.features());
        long start = System.nanoTime();
        try (SeedSearch search = new SeedSearch()) {
            List<SeedSearch.Finding> found = search.search(patched, 0, seeds, WANTED);
            assertThat(found)
                    .as("%s, in %d seeds: %s", bug.name(), seeds, bug.what())
                    .isNotEmpty();
            System.out.println(report(bug, found, Duration.ofNanos(System.nanoTime() - start)));
            found.forEach(finding -> findsNothingWithoutBugs(new Run(bug.features(), finding.seed())));
        }
    }

    private static PatchedClassLoader load(Map<String, String> texts) {
        return new PatchedClassLoader(Sources.compile(texts));
    }

    /** Describes a search that has found the bug. */
    static String report(PlantedBug bug, List<SeedSearch.Finding> found, Duration time) {
        Map<String, Long> properties = found.stream()
                .collect(Collectors.groupingBy(SeedSearch.Finding::property, TreeMap::new, Collectors.counting()));
        String line = String.format(
                Locale.ROOT,
                "planted %-36s %d found by seed %-4d in %3d s %s",
                bug.name(),
                found.size(),
                found.get(found.size() - 1).seed(),
                time.toSeconds(),
                found.size() > 1 ? properties : properties.keySet());
        return time.dividedBy(found.size()).compareTo(LONG_SEARCH) > 0
                ? line + "\n  The search took over a minute. Make " + bug.name()
                        + ".bug easier to find, or replace it by a test that sets up its case."
                : line;
    }

    /** Checks that the first seeds find nothing without the bugs. */
    void nothingIsFoundWithoutThem(long firstSeeds) {
        LongStream.range(0, firstSeeds).parallel().forEach(seed -> findsNothingWithoutBugs(new Run(List.of(), seed)));
    }

    private void findsNothingWithoutBugs(Run run) {
        if (!withoutBugs.containsKey(run)) { // computeIfAbsent would block other seeds meanwhile
            withoutBugs.put(run, SeedSearch.run(unchanged().create(simulation, run.features), run.seed));
        }
        assertThat(withoutBugs.get(run)).as("%s without a bug", run).isEmpty();
    }

    /** To exclude effects of patching, all files that any bug changes are compiled and loaded, but unchanged. */
    private synchronized PatchedClassLoader unchanged() {
        if (unchanged == null) {
            Map<String, String> texts = new TreeMap<>();
            bugs.stream()
                    .flatMap(bug -> bug.edits().stream())
                    .map(PlantedBug.Edit::file)
                    .forEach(file -> texts.computeIfAbsent(file, Sources::read));
            assertThat(texts).isNotEmpty();
            unchanged = load(texts);
        }
        return unchanged;
    }
}
