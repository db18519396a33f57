package io.raftkit.system.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Plants each bug of a folder into the simulated code, and checks that a simulation finds it within a limited number
 * of seeds. Also checks that the simulation finds nothing without a bug.
 *
 * <p>{@code -Draftkit.planted=NAME} tests one bug, {@code -Draftkit.planted.seeds=N} sets the number of seeds. If most
 * seeds do not find a bug, its file names one that does, which runs first to save time; {@code
 * -Draftkit.planted.honest} searches from seed 0 instead. {@code -Draftkit.planted.findings=N} continues until N seeds
 * have found the bug, which shows how rare it is.
 */
final class PlantedBugs {
    static final Path CORE = Path.of("src/test/resources/planted/core");
    static final Path COORDINATION = Path.of("src/test/resources/planted/coordination");
    static final Path HOSTS = Path.of("src/test/resources/planted/hosts");
    static final Path JOBS = Path.of("src/test/resources/planted/jobs");
    static final Path FEATURES = Path.of("src/test/resources/planted/features");
    static final Path DISKS = Path.of("src/test/resources/planted/disks");
    static final Path LINKS = Path.of("src/test/resources/planted/links");

    /** A search for a rare bug could take an hour in every build, until someone pins a new seed. */
    private static final int SEEDS_AFTER_STALE_PIN = 300;

    private static final int WANTED = Integer.getInteger("raftkit.planted.findings", 1);
    private static final boolean HONEST = System.getProperty("raftkit.planted.honest") != null || WANTED > 1;

    private final List<PlantedBug> bugs;
    private final int seeds;
    private final Class<? extends LongConsumer> simulation;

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
        String only = System.getProperty("raftkit.planted");
        assertThat(only == null || exists(only))
                .as("a planted bug with the name %s", only)
                .isTrue();
        return bugs.stream()
                .filter(bug -> only == null || only.equals(bug.name()))
                .map(bug -> DynamicTest.dynamicTest(bug.name(), () -> isFound(bug)));
    }

    private static boolean exists(String name) {
        return Stream.of(CORE, COORDINATION, HOSTS, JOBS, FEATURES, DISKS, LINKS)
                .anyMatch(folder -> Files.exists(folder.resolve(name + ".bug")));
    }

    private void isFound(PlantedBug bug) throws InterruptedException {
        LongConsumer patched = patched(bug.plantIn(Sources::read));
        boolean isPinned = !HONEST && bug.seed().isPresent();
        Optional<SeedSearch.Finding> known =
                isPinned ? SeedSearch.run(patched, bug.seed().getAsLong()) : Optional.empty();
        if (known.isPresent()) {
            report(bug, "known seed " + known.get().seed(), List.of(known.get()));
            return;
        }
        int limit = isPinned ? Math.min(seeds, SEEDS_AFTER_STALE_PIN) : seeds;
        try (SeedSearch search = new SeedSearch()) {
            List<SeedSearch.Finding> found = search.search(patched, 0, limit, WANTED);
            String where =
                    found.isEmpty() ? "" : "seed " + found.get(found.size() - 1).seed();
            report(bug, where, found);
            assertThat(found)
                    .as("%s, in %d seeds: %s%s", bug.name(), limit, bug.what(), isPinned ? howToPin(bug) : "")
                    .isNotEmpty();
            if (isPinned) {
                System.out.printf("The seed in %s.bug no longer finds the bug. Replace it by: %s%n", bug.name(), where);
            }
        }
    }

    private static String howToPin(PlantedBug bug) {
        return "\nReplace the seed in " + bug.name() + ".bug by the one that this prints:"
                + " mvn -pl raft-system-tests -am test -Dtest='Planted*#everyPlantedBugIsFound'"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Draftkit.planted.honest -Draftkit.planted=" + bug.name();
    }

    private LongConsumer patched(Map<String, String> texts) {
        return new PatchedClassLoader(Sources.compile(texts)).create(simulation);
    }

    private static void report(PlantedBug bug, String where, List<SeedSearch.Finding> found) {
        Map<String, Long> properties = found.stream()
                .collect(Collectors.groupingBy(SeedSearch.Finding::property, TreeMap::new, Collectors.counting()));
        System.out.println(String.format(
                Locale.ROOT,
                "planted %-36s %d found by %-16s %s",
                bug.name(),
                found.size(),
                where,
                WANTED > 1 ? properties : properties.keySet()));
    }

    /**
     * Checks that the seeds that find bugs, and the first ones, find nothing without them. To exclude effects of
     * patching, all files that any bug changes are compiled and loaded in the same way, but unchanged.
     */
    void nothingIsFoundWithoutThem(long firstSeeds) {
        Map<String, String> texts = new TreeMap<>();
        bugs.stream()
                .flatMap(bug -> bug.edits().stream())
                .map(PlantedBug.Edit::file)
                .forEach(file -> texts.computeIfAbsent(file, Sources::read));
        assertThat(texts).isNotEmpty();
        LongConsumer unchanged = patched(texts);

        LongStream known = bugs.stream().map(PlantedBug::seed).flatMapToLong(OptionalLong::stream);
        LongStream.concat(LongStream.range(0, firstSeeds), known)
                .distinct()
                .parallel()
                .forEach(seed -> assertThat(SeedSearch.run(unchanged, seed)).isEmpty());
    }
}
