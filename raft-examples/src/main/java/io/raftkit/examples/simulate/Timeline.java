package io.raftkit.examples.simulate;

import io.raftkit.testkit.simulation.Happening;
import io.raftkit.testkit.simulation.SimulationReport;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Help.Ansi;

/**
 * Prints elections, faults and recoveries of a simulation with their virtual times, up to {@value #MAX_LINES} lines.
 */
final class Timeline {
    private static final int MAX_LINES = 100;

    private final PrintWriter out;
    private final Ansi ansi;
    private int lines;
    private int omitted;

    Timeline(PrintWriter out, Ansi ansi) {
        this.out = out;
        this.ansi = ansi;
    }

    /** Prints an event, or only counts it once {@link #MAX_LINES} are printed. */
    void print(Happening happening) {
        if (lines++ < MAX_LINES) {
            String time = String.format(Locale.ROOT, "%9.3f s", seconds(happening.at()));
            out.println(styled("faint", time) + "  " + styled(style(happening), happening.what()));
        } else {
            omitted++;
        }
    }

    /** Prints the totals of a run without violations. */
    void passed(SimulationReport report) {
        finish();
        out.println(styled("bold,green", "Every property held") + " in "
                + String.format(Locale.ROOT, "%.1f s", seconds(report.simulated())) + " of virtual time.");
        figure("elections won", report.elections());
        figure("entries committed", report.committed());
        figure("messages arrived", report.messages());
        figure("requests answered", report.acknowledged());
        figure("requests refused", report.refused());
        figure("outcomes unknown", report.unknown());
        figure("crashes", report.crashes());
        out.flush();
    }

    /** Prints the violation that ended the run. */
    void failed(String explanation) {
        finish();
        out.println(styled("bold,red", "A property does not hold:"));
        out.println(explanation);
        out.flush();
    }

    /** Prints a line without a time. */
    void line(String text) {
        out.println(text);
        out.flush();
    }

    private void finish() {
        if (omitted > 0) {
            out.println("            .. and " + omitted + " more, which the page of --html shows");
        }
        out.println();
    }

    private void figure(String name, long value) {
        out.println(String.format(Locale.ROOT, "  %-20s", name)
                + styled("bold", String.format(Locale.ROOT, "%,10d", value)));
    }

    private String styled(String style, String text) {
        return ansi.new Text("@|" + style + " " + text + "|@").toString();
    }

    private static String style(Happening happening) {
        return switch (happening.kind()) {
            case LEADERSHIP -> "bold,green";
            case FAULT -> "red";
            case RECOVERY -> "cyan";
        };
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }
}
