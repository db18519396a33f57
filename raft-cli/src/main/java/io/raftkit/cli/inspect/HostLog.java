package io.raftkit.cli.inspect;

import io.raftkit.cli.terminal.Output;
import io.raftkit.model.GroupId;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/**
 * The log that the groups of a host share.
 *
 * @param whole its owner, segments and damage
 * @param groups the report of each replica; none if the log is damaged
 */
record HostLog(LogReport whole, Map<GroupId, LogReport> groups) {
    private static final int MAX_GROUPS = 10;

    static HostLog read(Path directory) {
        LogReport whole = LogInspection.of(directory);
        return new HostLog(whole, whole.isSound() ? LogInspection.groups(directory) : Map.of());
    }

    /**
     * Prints the summary. As text, {@code withSizes} adds the log's size and the groups with the most entries. Returns
     * the exit code.
     */
    int print(Output out, boolean isJson, boolean withSizes, StoredStates beside) {
        if (isJson) {
            out.println(beside.addTo(json()));
        } else {
            LogReport.Owner owner = whole.owner();
            out.printLine(
                    "log of host %s, deployment %s, incarnation %s", owner.node(), owner.group(), owner.incarnation());
            if (whole.isSound()) {
                long entries =
                        groups.values().stream().mapToLong(HostLog::entries).sum();
                out.printLine(
                        "%d groups with %d entries in %d segments",
                        groups.size(), entries, whole.segments().size());
            }
            if (withSizes) {
                printSizes(out);
            }
            ReportText.printFindings(whole, beside, out);
        }
        return whole.isSound() && beside.isSound() ? 0 : 1;
    }

    private void printSizes(Output out) {
        out.printLine(
                "%d bytes on disk, %d used",
                whole.segments().stream()
                        .mapToLong(LogReport.SegmentReport::sizeBytes)
                        .sum(),
                whole.segments().stream()
                        .mapToLong(LogReport.SegmentReport::usedBytes)
                        .sum());
        groups.values().stream()
                .sorted(Comparator.comparingLong(HostLog::entries).reversed())
                .limit(MAX_GROUPS)
                .forEach(
                        group -> out.printLine("  %s: %d entries", group.owner().group(), entries(group)));
        if (groups.size() > MAX_GROUPS) {
            out.printLine("  and %d groups that have no more entries than these", groups.size() - MAX_GROUPS);
        }
    }

    private ObjectNode json() {
        ObjectNode json = ReportJson.of(whole);
        json.set("deployment", json.remove("group"));
        json.remove(List.of("term", "votedFor", "firstIndex", "lastIndex", "terms")); // each group has its own
        ObjectNode replicas = json.putObject("replicas");
        groups.forEach((name, group) -> replicas.putObject(name.value())
                .put("firstIndex", group.shape().base().index() + 1)
                .put("lastIndex", group.shape().last().index()));
        return json;
    }

    private static long entries(LogReport group) {
        return group.shape().last().index() - group.shape().base().index();
    }
}
