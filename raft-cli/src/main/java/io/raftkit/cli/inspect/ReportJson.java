package io.raftkit.cli.inspect;

import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.StoredBatch;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The content of a log as JSON. */
final class ReportJson {
    private ReportJson() {}

    static ObjectNode of(LogReport report) {
        ObjectNode json = of(report.shape().hardState())
                .put("sound", report.isSound())
                .put("node", report.owner().node().toString())
                .put("group", report.owner().group().toString())
                .put("incarnation", report.owner().incarnation().toString())
                .put("firstIndex", report.shape().base().index() + 1)
                .put("lastIndex", report.shape().last().index())
                .put("unfinishedBytes", report.unfinishedBytes());
        ArrayNode terms = json.putArray("terms");
        for (var start : report.shape().termStarts()) {
            terms.addObject().put("term", start.term()).put("firstIndex", start.index());
        }
        ArrayNode segments = json.putArray("segments");
        for (var segment : report.segments()) {
            segments.addObject()
                    .put("file", segment.file().toString())
                    .put("sizeBytes", segment.sizeBytes())
                    .put("usedBytes", segment.usedBytes())
                    .put("groups", segment.batches())
                    .put("entries", segment.entries());
        }
        ArrayNode damages = json.putArray("damages");
        report.damages().forEach(damage -> add(damage, damages));
        ArrayNode unreadable = json.putArray("unreadable");
        for (var range : report.unreadable()) {
            unreadable.addObject().put("firstIndex", range.first()).put("lastIndex", range.last());
        }
        return json;
    }

    static void add(LogReport.Damage damage, ArrayNode damages) {
        damages.addObject()
                .put("file", damage.file().toString())
                .put("offset", damage.offset())
                .put("what", damage.what());
    }

    /** A batch with some of its entries, whose payloads are in Base64. */
    static ObjectNode of(StoredBatch batch, List<LogEntry> selected) {
        ObjectNode json = of(batch.hardState())
                .put("sequence", batch.sequence())
                .put("file", batch.file().toString())
                .put("offset", batch.offset())
                .put("afterIndex", batch.after().index())
                .put("reset", batch.reset());
        ArrayNode entries = json.putArray("entries");
        for (LogEntry entry : selected) {
            entries.addObject()
                    .put("index", entry.index())
                    .put("term", entry.term())
                    .put("type", entry.type().name())
                    .put("payload", entry.payload().toByteArray());
        }
        return json;
    }

    private static ObjectNode of(HardState state) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("term", state.term())
                .put(
                        "votedFor",
                        state.votedFor() == null ? null : state.votedFor().value());
    }
}
