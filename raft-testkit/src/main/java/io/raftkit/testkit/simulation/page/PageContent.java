package io.raftkit.testkit.simulation.page;

import io.raftkit.consensus.Message;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.session.SessionRequest;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link Recording} to the data of a {@link RunPage}. Nodes, message types, entries and configurations are
 * stored once in tables; all other data refer to them by index. Times are in microseconds.
 */
final class PageContent {
    private static final List<ServerRole> ROLES = List.of(ServerRole.values());
    private static final int NANOS_PER_MICRO = 1_000;
    private static final int SHOWN_BYTES = 24;

    private final List<NodeId> nodes = new ArrayList<>();
    private final Map<Class<? extends Message>, Integer> kinds = new LinkedHashMap<>();
    private final Map<LogEntry, Integer> entries = new LinkedHashMap<>();
    private final Map<Configuration, Integer> configurations = new LinkedHashMap<>();
    private final List<Object> statuses = new ArrayList<>();
    private final List<Object> logs = new ArrayList<>();
    private final List<Object> intervals = new ArrayList<>();
    private final List<Object> messages = new ArrayList<>();
    private final List<Object> requests = new ArrayList<>();
    private final List<Object> faults = new ArrayList<>();

    private PageContent() {}

    /** Returns all tables and lists by name. */
    static Map<String, Object> of(SimulatedCluster cluster, Recording recording) {
        PageContent content = new PageContent();
        cluster.nodes().forEach(node -> content.nodes.add(node.id()));
        List<RecordingSegment> segments = recording.segments();
        segments.forEach(content::add);
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("from", micros(segments.getFirst().from()));
        all.put("until", micros(recording.now()));
        all.put("livenessStart", micros(recording.livenessStart()));
        content.putTables(all);
        all.put("statuses", content.statuses);
        all.put("logs", content.logs);
        all.put("spans", content.intervals);
        all.put("messages", content.messages);
        all.put("requests", content.requests);
        all.put("faults", content.faults);
        return all;
    }

    private void putTables(Map<String, Object> all) {
        all.put("nodes", nodes);
        all.put("roles", ROLES);
        all.put(
                "kinds",
                kinds.keySet().stream()
                        .map(kind -> List.of(kind.getSimpleName(), MessageFields.names(kind)))
                        .toList());
        all.put(
                "configurations",
                configurations.keySet().stream().map(PageContent::text).toList());
        List<Object> table = new ArrayList<>();
        for (LogEntry entry : entries.keySet()) {
            table.add(List.of(entry.index(), entry.term(), entry.type(), text(entry)));
        }
        all.put("entries", table);
    }

    private void add(RecordingSegment segment) {
        segment.statuses().forEach(each -> statuses.add(row(each)));
        segment.logs().forEach(each -> logs.add(row(each)));
        segment.intervals().forEach(each -> intervals.add(row(each)));
        segment.messages().forEach(each -> messages.add(row(each)));
        segment.requests().forEach(each -> requests.add(row(each)));
        segment.faults()
                .forEach(each -> faults.add(
                        List.of(micros(each.at()), each.id(), each.id().kind(), each.what())));
    }

    private List<Object> row(RecordingSegment.Status each) {
        List<Object> row = new ArrayList<>(List.of(micros(each.at()), node(each.node())));
        NodeStatus status = each.status();
        if (status != null) {
            row.addAll(List.of(
                    ROLES.indexOf(status.role()),
                    status.term(),
                    node(status.leader()),
                    status.commitIndex(),
                    status.lastApplied(),
                    status.firstIndex(),
                    status.lastIndex(),
                    status.snapshotIndex(),
                    each.durable(),
                    indexIn(configurations, status.configuration())));
        }
        return row;
    }

    private List<Object> row(RecordingSegment.Log each) {
        List<Object> row = new ArrayList<>(List.of(
                micros(each.at()),
                node(each.node()),
                each.base().index(),
                each.base().term(),
                each.keep()));
        int from = 0;
        int next = -1;
        for (LogEntry entry : each.entries()) {
            int indexIn = indexIn(entries, entry);
            if (indexIn != next) {
                if (next >= 0) {
                    row.add(next - from);
                }
                row.add(indexIn);
                from = indexIn;
            }
            next = indexIn + 1;
        }
        if (next >= 0) {
            row.add(next - from);
        }
        return row;
    }

    private List<Object> row(RecordingSegment.Interval each) {
        return List.of(each.kind(), node(each.node()), node(each.to()), micros(each.from()), micros(each.until()));
    }

    private List<@Nullable Object> row(RecordingSegment.SentMessage each) {
        Message message = each.message();
        List<@Nullable Object> row = new ArrayList<>(List.of(
                micros(each.sentAt()),
                micros(each.arrivedAt()),
                node(each.from()),
                node(each.to()),
                indexIn(kinds, message.getClass())));
        row.addAll(MessageFields.values(message));
        return row;
    }

    private List<Object> row(RecordingSegment.TimedRequest each) {
        ClientRequest request = each.request();
        return List.of(
                micros(each.from()),
                micros(each.until()),
                node(request.node()),
                request.isWrite() ? "write" : "read",
                request.outcome(),
                request.number(),
                request.position());
    }

    /** The index of a node in {@link #nodes}; -1 for null. */
    private int node(@Nullable NodeId node) {
        return node == null ? -1 : nodes.indexOf(node);
    }

    private static <T> int indexIn(Map<T, Integer> table, T value) {
        return table.computeIfAbsent(value, fresh -> table.size());
    }

    private static long micros(long nanos) {
        return nanos < 0 ? nanos : nanos / NANOS_PER_MICRO;
    }

    private static String text(LogEntry entry) {
        return switch (entry.type()) {
            case NO_OP -> "";
            case CONFIGURATION -> text(Configuration.decode(entry.payload()));
            case COMMAND -> text(entry.payload());
            case SESSION -> text(SessionRequest.decode(entry.payload()));
        };
    }

    private static String text(SessionRequest request) {
        return request instanceof SessionRequest.Apply apply
                ? "session " + apply.session() + ", " + apply.sequence() + ": " + text(apply.command())
                : request.toString();
    }

    /** Formats a command that begins with the request number that {@link ObservedStateMachine} prepends. */
    private static String text(Bytes command) {
        if (command.length() < Long.BYTES) {
            return command.toString();
        }
        Bytes content = ObservedStateMachine.content(command);
        Bytes shown = content.slice(0, Math.min(content.length(), SHOWN_BYTES));
        String ellipsis = shown.length() < content.length() ? ".." : "";
        return "#" + ObservedStateMachine.number(command) + " " + readable(shown) + ellipsis;
    }

    /** Returns text if at least two thirds of the characters are printable, otherwise hexadecimal digits. */
    private static String readable(Bytes bytes) {
        String text = bytes.toUtf8().replaceAll("[\\p{Cntrl}\ufffd]", "\u00b7");
        if (text.chars().filter(c -> c == '\u00b7').count() <= text.length() / 3) {
            return text;
        }
        StringBuilder hex = new StringBuilder();
        for (int i = 0; i < bytes.length(); i++) {
            hex.append(String.format("%02x", bytes.at(i)));
        }
        return hex.toString();
    }

    private static String text(Configuration configuration) {
        StringJoiner text = new StringJoiner(" ");
        configuration
                .members()
                .forEach(member ->
                        text.add(member.id() + suffix(member.suffrage().name(), member.isVoter())));
        if (configuration.isJoint()) {
            text.add("| before:");
            configuration
                    .outgoing()
                    .forEach(member ->
                            text.add(member.id() + suffix(member.suffrage().name(), member.isVoter())));
        }
        return text.toString();
    }

    private static String suffix(String suffrage, boolean isVoter) {
        return isVoter ? "" : " (" + suffrage.toLowerCase(Locale.ROOT) + ")";
    }
}
