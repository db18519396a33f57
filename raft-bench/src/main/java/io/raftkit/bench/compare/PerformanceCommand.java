package io.raftkit.bench.compare;

import io.raftkit.bench.compare.Parser.Names;
import io.raftkit.bench.compare.manual.PerformancePage;
import io.raftkit.bench.compare.manual.Section;
import io.raftkit.bench.compare.manual.SectionResults;
import io.raftkit.bench.compare.manual.SectionResults.FailedException;
import io.raftkit.bench.compare.manual.SectionResults.Limits;
import io.raftkit.bench.compare.measurement.OtherLoad;
import io.raftkit.bench.compare.measurement.ProcessorTime;
import io.raftkit.bench.compare.process.JvmLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code performance}: measures all figures of the manual, and writes them into it. */
@Command(
        name = "performance",
        description = {
            "Measures all figures of docs/reference/PERFORMANCE.md in an hour, and writes that page, its chart"
                    + " and the figures of README.md. Goes on where an earlier run has stopped.",
            "raft-bench/performance builds what it needs, and starts it."
        })
public final class PerformanceCommand implements Callable<Integer> {
    /** The time after which the subcommand of a {@link Section} is killed. None normally takes nearly as long. */
    private static final long TIMEOUT_MINUTES = 15;

    @Option(
            names = "--sections",
            paramLabel = "NAMES",
            description = "Measures only these; prints those not on the page.")
    private @Nullable Names selected;

    @Option(names = "--again", description = "Discards earlier results of the sections first.")
    private boolean again;

    @Option(names = "--brief", description = "A trial of a few minutes, which leaves the manual as it is.")
    private boolean brief;

    @Option(names = "--rounds", paramLabel = "N", description = "With 2, each comparison runs again in new JVMs.")
    private int rounds = 1;

    @Option(
            names = "--other-load",
            paramLabel = "PERCENT",
            description = "Repeats a run during which other processes used more of a core.")
    private double otherLoad = OtherLoad.LIMIT;

    @Option(names = "--attempts", paramLabel = "N", description = "Starts of a run before its section is given up.")
    private int attempts = 3;

    @Option(
            names = "--incomplete",
            description = "Writes the manual although sections lack results, and says so there.")
    private boolean incomplete;

    @Option(names = "--out", paramLabel = "DIR", description = "Directory for the results and a draft of the page.")
    private Path out = Path.of("target/performance");

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1 || attempts < 1) {
            throw new UsageException("--rounds and --attempts must be at least 1");
        }
        List<Section> all = adjusted(Section.ALL);
        List<Section> due = selected == null ? all : adjusted(select(selected.all()));
        due.forEach(section -> section.contenders().forEach(RaftLibrary::named));
        if (!brief && !Files.isRegularFile(Path.of("docs/reference/PERFORMANCE.md"))) {
            throw new UsageException(
                    "there is no docs/reference/PERFORMANCE.md: run this in the root of RaftKit's checkout");
        }
        Path directory = Files.createDirectories(brief ? out.resolve("brief") : out);
        SectionResults results = new SectionResults(directory);
        measure(due, results);
        for (Section section : due) {
            if (!all.contains(section)) {
                results.output(section).forEach(System.out::println);
            }
        }

        PerformancePage page = new PerformancePage(all, results);
        page.writeTo(directory);
        System.out.println("written: " + directory.resolve(PerformancePage.PAGE));
        List<String> missing = missing(all, results);
        if (!missing.isEmpty()) {
            System.out.println("without results: " + String.join(",", missing));
        }
        if (!brief && (missing.isEmpty() || incomplete)) {
            page.publish(Path.of(""));
            System.out.println("written: README.md, and the page and its chart in docs/reference");
        } else if (!brief && selected != null) {
            System.out.println("updated in docs/reference/" + PerformancePage.PAGE + ": " + page.update(Path.of("")));
        }
        return missing(due, results).isEmpty() ? 0 : 1;
    }

    private List<Section> adjusted(List<Section> sections) {
        return sections.stream()
                .map(section -> brief ? section.briefly() : section.limitedTo(rounds))
                .toList();
    }

    private static List<Section> select(List<String> names) {
        List<Section> all =
                Stream.concat(Section.ALL.stream(), Section.EXTRA.stream()).toList();
        List<String> known = all.stream().map(Section::name).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new UsageException("unknown section " + name + ", expected some of " + known);
            }
        }
        return all.stream().filter(section -> names.contains(section.name())).toList();
    }

    private void measure(List<Section> sections, SectionResults results) throws IOException, InterruptedException {
        for (Section section : again ? sections : List.<Section>of()) {
            results.forget(section);
        }
        Limits limits = brief ? new Limits(Double.POSITIVE_INFINITY, 1) : new Limits(otherLoad, attempts);
        for (Section section : sections) {
            if (results.isComplete(section)) {
                System.out.println(section.name() + ": keeps the results of an earlier run; --again discards them");
            } else {
                long begin = System.nanoTime();
                results.measure(section, PerformanceCommand::run, limits);
                System.out.println(
                        section.name() + ": " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin) + " s");
            }
        }
    }

    private static List<String> missing(List<Section> sections, SectionResults results) throws IOException {
        List<String> names = new ArrayList<>();
        for (Section section : sections) {
            if (!results.isComplete(section)) {
                names.add(section.name());
            }
        }
        return names;
    }

    private static double run(List<String> arguments, Path output) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(JvmLauncher.JAVA, "-cp", System.getProperty("java.class.path"), "io.raftkit.bench.Main"));
        command.addAll(arguments);
        long begin = System.nanoTime();
        long used = ProcessorTime.usedByOthersNanos();
        long stolen = ProcessorTime.stolenNanos();
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        Thread onExit = new Thread(() -> kill(process));
        Runtime.getRuntime().addShutdownHook(onExit);
        try {
            if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
                throw new FailedException("still running after " + TIMEOUT_MINUTES + " minutes");
            }
        } finally {
            kill(process);
            Runtime.getRuntime().removeShutdownHook(onExit);
        }
        if (process.exitValue() != 0) {
            throw new FailedException("exit code " + process.exitValue());
        }
        return OtherLoad.of(
                        ProcessorTime.usedByOthersNanos() - used,
                        ProcessorTime.stolenNanos() - stolen,
                        System.nanoTime() - begin)
                .judge();
    }

    private static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
