package io.raftkit.cli.inspect;

import io.raftkit.cli.terminal.Output;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.LogReport.SegmentReport;
import io.raftkit.storage.mapdb.StoredBatch;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** Prints the sizes of a log. */
@Command(
        name = "stats",
        description = "Prints the sizes of files, batches of writes, and entries.",
        footer = {"", "Exit codes: 0 if all durable data is readable, 1 if not, 2 on wrong usage."})
final class StatsCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options = new LogOptions();

    @Spec
    private @Nullable CommandSpec spec;

    private final Map<EntryType, Long> byType = new EnumMap<>(EntryType.class);
    private long batches;
    private long entries;
    private long entryBytes;
    private long largestBatch;
    private long largestEntry;

    @Override
    public Integer call() throws IOException {
        Output out = Output.of(spec);
        if (options.isWholeHost()) {
            return HostLog.read(options.log()).print(out, options.isJson(), true, new StoredStates());
        }
        LogReport report = options.forEachBatch(this::count);
        if (options.isJson()) {
            out.println(json(report));
        } else {
            print(report, out);
        }
        return report.isSound() ? 0 : 1;
    }

    private ObjectNode json(LogReport report) {
        ObjectNode json = ReportJson.of(report)
                .put("groups", batches)
                .put("entries", entries)
                .put("entryBytes", entryBytes)
                .put("largestGroupEntries", largestBatch)
                .put("largestEntryBytes", largestEntry);
        ObjectNode types = json.putObject("entriesByType");
        byType.forEach((type, count) -> types.put(type.name(), count));
        return json;
    }

    private void print(LogReport report, Output out) {
        for (SegmentReport segment : report.segments()) {
            out.printLine(
                    "%s: %d bytes, %d used, %d batches, %d entries",
                    segment.file().getFileName(),
                    segment.sizeBytes(),
                    segment.usedBytes(),
                    segment.batches(),
                    segment.entries());
        }
        long size =
                report.segments().stream().mapToLong(SegmentReport::sizeBytes).sum();
        long used =
                report.segments().stream().mapToLong(SegmentReport::usedBytes).sum();
        long live = report.shape().last().index() - report.shape().base().index();
        out.printLine("%d bytes on disk, %d used, of which %d are entries", size, used, entryBytes);
        out.printLine("%d entries written, %d of them in the log: %s", entries, live, byType);
        out.printLine("%d bytes an entry on average, %d at most", average(entryBytes, entries), largestEntry);
        out.printLine(
                "%d batches: %d entries in one on average, %d at most",
                batches, average(entries, batches), largestBatch);
        out.println(report.isSound() ? "sound" : "DAMAGED: see 'storage verify'");
    }

    private static long average(long total, long count) {
        return count == 0 ? 0 : total / count;
    }

    private void count(StoredBatch batch) {
        batches++;
        entries += batch.entries().size();
        largestBatch = Math.max(largestBatch, batch.entries().size());
        for (LogEntry entry : batch.entries()) {
            entryBytes += entry.sizeBytes();
            largestEntry = Math.max(largestEntry, entry.sizeBytes());
            byType.merge(entry.type(), 1L, Long::sum);
        }
    }
}
