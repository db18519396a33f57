package io.raftkit.cli.inspect;

import io.raftkit.cli.terminal.Output;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.StoredBatch;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the batches of writes in a log. */
@Command(
        name = "dump",
        description = {
            "Prints every batch of writes and its entries in the order of the files, including entries that later",
            "writes have replaced."
        },
        footer = {"", "Exit codes: 0 if all durable data is readable, 1 if not, 2 on wrong usage."})
final class DumpCommand implements Callable<Integer> {
    private static final int MAX_CHARACTERS = 60;

    @Mixin
    private LogOptions options = new LogOptions();

    @Option(names = "--from", paramLabel = "INDEX", description = "Only entries from this one on.")
    private long from;

    @Option(names = "--to", paramLabel = "INDEX", description = "Only entries up to this one.")
    private long to = Long.MAX_VALUE;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Output out = Output.of(spec);
        LogReport report = options.forEachBatch(batch -> print(batch, out));
        return options.print(report, out);
    }

    private void print(StoredBatch batch, Output out) {
        List<LogEntry> selected = batch.entries().stream()
                .filter(entry -> entry.index() >= from && entry.index() <= to)
                .toList();
        boolean isUnfiltered = from == 0 && to == Long.MAX_VALUE;
        if (selected.isEmpty() && !isUnfiltered) {
            return;
        }
        if (options.isJson()) {
            out.println(ReportJson.of(batch, selected));
            return;
        }
        out.printLine(
                "batch %d at byte %d of %s: %s after %s, %s",
                batch.sequence(),
                batch.offset(),
                batch.file().getFileName(),
                batch.reset() ? "the log starts anew" : batch.entries().size() + " entries",
                batch.after(),
                ReportText.hardState(batch.hardState()));
        for (LogEntry entry : selected) {
            out.printLine("  %s: %s", entry, content(entry));
        }
    }

    private static String content(LogEntry entry) {
        return entry.type() == EntryType.CONFIGURATION
                ? String.valueOf(Configuration.decode(entry.payload()).members())
                : printable(entry.payload());
    }

    /** The beginning of an entry's payload, with dots for bytes that are not printable ASCII. */
    private static String printable(Bytes payload) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(payload.length(), MAX_CHARACTERS); i++) {
            byte each = payload.at(i);
            text.append(each >= ' ' && each <= '~' ? (char) each : '.');
        }
        return payload.length() > MAX_CHARACTERS ? text + "..." : text.toString();
    }
}
