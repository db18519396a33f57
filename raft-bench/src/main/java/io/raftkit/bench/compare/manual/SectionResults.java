package io.raftkit.bench.compare.manual;

import io.raftkit.bench.compare.manual.Section.Round;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.report.Report;
import io.raftkit.bench.compare.report.ReportTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures sections and keeps their results, in one directory per round. A round counts only
 * once it is marked as accepted, so an interrupted run resumes with the unfinished round.
 */
public final class SectionResults {
    static final String REPORT = "results.json";
    static final String OUTPUT = "output.txt";

    /**
     * The file that marks the results of a {@link Round} as valid, and is written last. It contains the command line, so
     * that results of a different command are not reused.
     */
    private static final String ACCEPTED = "accepted.txt";

    private final Path directory;

    /** Runs a subcommand of raft-bench. */
    public interface Runner {
        /**
         * Runs the subcommand to its end, and leaves what it prints in {@code output}.
         *
         * @return the processor time of other processes meanwhile, in percent of a core
         * @throws FailedException if it ends with an error
         */
        double run(List<String> arguments, Path output) throws IOException, InterruptedException;
    }

    /** A {@link Round} has no result that can be published. */
    public static final class FailedException extends IOException {
        private static final long serialVersionUID = 1;

        public FailedException(String message) {
            super(message);
        }
    }

    /**
     * The limits for accepting the result of a {@link Round}.
     *
     * @param otherLoad most processor time of other processes, in percent of a core
     * @param attempts how often a round is started before its section is given up
     */
    public record Limits(double otherLoad, int attempts) {}

    public SectionResults(Path directory) {
        this.directory = directory;
    }

    private Path of(Section section, Round round) {
        return directory.resolve(section.name()).resolve("round-" + round.number());
    }

    private boolean isAccepted(Section section, Round round) throws IOException {
        Path accepted = of(section, round).resolve(ACCEPTED);
        return Files.exists(accepted) && Files.readString(accepted).equals(section.command());
    }

    public boolean isComplete(Section section) throws IOException {
        for (Round round : section.eachRound()) {
            if (!isAccepted(section, round)) {
                return false;
            }
        }
        return true;
    }

    /** Deletes the {@link #ACCEPTED} file of each {@link Round} of a section, so that all are measured again. */
    public void forget(Section section) throws IOException {
        for (Round round : section.eachRound()) {
            Files.deleteIfExists(of(section, round).resolve(ACCEPTED));
        }
    }

    /**
     * Runs each {@link Round} that has no accepted result yet, and prints the progress. Skips the rest of the section if
     * a round uses up its attempts.
     */
    public void measure(Section section, Runner runner, Limits limits) throws IOException, InterruptedException {
        for (Round round : section.eachRound()) {
            String name = section.name() + ", round " + round.number() + " of " + section.rounds();
            for (int attempt = 1; !isAccepted(section, round); attempt++) {
                if (attempt > limits.attempts()) {
                    return;
                }
                System.out.println(name + (attempt == 1 ? "" : ", attempt " + attempt));
                try {
                    run(section, round, runner, limits);
                } catch (FailedException e) {
                    System.out.println("  not accepted: " + e.getMessage() + "; see "
                            + of(section, round).resolve(OUTPUT));
                }
            }
        }
    }

    private void run(Section section, Round round, Runner runner, Limits limits)
            throws IOException, InterruptedException {
        Path own = Files.createDirectories(of(section, round));
        Files.deleteIfExists(own.resolve(ACCEPTED));
        List<String> arguments = new ArrayList<>(List.of(section.command().split(" ", -1)));
        if (section.hasReport()) {
            Collections.addAll(
                    arguments,
                    "--rounds",
                    "1",
                    "--contenders",
                    String.join(",", round.contenders()),
                    "--out",
                    own.toString());
        }
        double otherLoad = runner.run(arguments, own.resolve(OUTPUT));
        if (section.hasReport()) {
            Report report = Report.read(own.resolve(REPORT));
            if (!report.measurements().stream().allMatch(each -> each.succeeded() && each.perSecond() > 0)) {
                throw new FailedException("a measurement failed, or completed no request");
            }
            // In a window, contenders that wait for their turn count as other load. Over the whole run, they do not.
            if (section.contenders().size() == 1) {
                otherLoad = otherLoad(report);
            }
        }
        if (otherLoad > limits.otherLoad()) {
            throw new FailedException(ReportTables.format(
                    "other processes used %.1f %% of a core, but --other-load allows only %.0f",
                    otherLoad, limits.otherLoad()));
        }
        Files.writeString(own.resolve(ACCEPTED), section.command());
    }

    /**
     * The highest load of other processes at any {@link Report.Point} of the report, in percent of a core. The value of
     * each point is the median over its windows, like the published figures.
     */
    private static double otherLoad(Report report) {
        return report.byPoint().values().stream()
                .flatMap(byLibrary -> byLibrary.values().stream())
                .mapToDouble(windows -> windows.median(Measurement::foreignCpuPercent))
                .reduce(0, Math::max);
    }

    /** The report of each {@link Round} of a section; empty if the section is incomplete or writes no reports. */
    List<Report> reports(Section section) throws IOException {
        List<Report> reports = new ArrayList<>();
        if (section.hasReport() && isComplete(section)) {
            for (Round round : section.eachRound()) {
                reports.add(Report.read(of(section, round).resolve(REPORT)));
            }
        }
        return reports;
    }

    /** The lines that each {@link Round} of a section has printed; empty unless all rounds have accepted results. */
    public List<String> output(Section section) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Round round : isComplete(section) ? section.eachRound() : List.<Round>of()) {
            lines.addAll(Files.readAllLines(of(section, round).resolve(OUTPUT)));
        }
        return lines;
    }
}
