package io.raftkit.cli.inspect;

import io.raftkit.cli.terminal.Output;
import io.raftkit.error.DamagedLogException.Range;
import io.raftkit.model.HardState;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.LogReport;
import java.util.stream.Collectors;

/** Prints a {@link LogReport}. */
final class ReportText {
    private ReportText() {}

    /** Prints the log's owner, entry range, terms, vote and findings, but not the individual segment files. */
    static void print(LogReport report, StoredStates beside, Output out) {
        LogReport.Owner owner = report.owner();
        LogReport.Shape shape = report.shape();
        out.printLine("log of node %s, group %s, incarnation %s", owner.node(), owner.group(), owner.incarnation());
        out.printLine("%s in %d segments", entries(shape), report.segments().size());
        for (LogId start : shape.termStarts()) {
            out.printLine("  term %d from entry %d", start.term(), start.index());
        }
        out.println(hardState(shape.hardState()));
        printFindings(report, beside, out);
    }

    /** Prints an unfinished write and any damage, and then a last line that says whether the data is sound. */
    static void printFindings(LogReport report, StoredStates beside, Output out) {
        if (report.unfinishedBytes() > 0) {
            out.printLine(
                    "%d bytes at the end are a write that was not finished: never acknowledged, no damage",
                    report.unfinishedBytes());
        }
        report.damages().forEach(damage -> out.println("DAMAGE: " + damage));
        if (!report.unreadable().isEmpty()) {
            out.println("unreadable entries: "
                    + report.unreadable().stream().map(Range::toString).collect(Collectors.joining(", ")));
        }
        beside.print(report, out);
    }

    static String hardState(HardState state) {
        return "term " + state.term() + (state.votedFor() == null ? ", no vote" : ", vote for " + state.votedFor());
    }

    private static String entries(LogReport.Shape shape) {
        return shape.last().equals(shape.base())
                ? "no entries after " + shape.base()
                : "entries " + (shape.base().index() + 1) + " to "
                        + shape.last().index();
    }
}
