package io.raftkit.cli.cluster;

import io.raftkit.client.verdict.ServerView;
import io.raftkit.model.Risk;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Formats each {@link Risk} (a condition that endangers the data) for {@code status}. Like {@link VersionSummary}, it
 * adds no line or column, because scripts parse the table.
 */
final class RiskSummary {

    private RiskSummary() {}

    static JsonNode json(List<Risk> risks) {
        return Cluster.JSON.valueToTree(ServerView.toJson(risks));
    }

    /**
     * The text for the PROBLEM column: the server's health problem, and each risk that needs an operator
     * ({@code isAlarm}) and that {@code reason} does not mention.
     */
    static String problem(String reason, List<Risk> risks) {
        Stream<String> alarms = risks.stream()
                .filter(risk -> risk.kind().isAlarm() && !reason.contains(risk.description()))
                .map(risk -> "risk (" + risk.kind().label() + "): " + risk.description());
        return Stream.concat(Stream.of(reason), alarms)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /**
     * The note for the table heading on risks that need no action ({@code isAlarm} is false). Scripts expect the
     * PROBLEM column to stay empty for these.
     */
    static String note(List<Risk> risks) {
        return risks.stream()
                .map(Risk::kind)
                .filter(kind -> !kind.isAlarm())
                .distinct()
                .sorted()
                .map(kind -> "  Note: "
                        + (kind == Risk.Kind.VERSION_HELD
                                ? "a member or a missing confirmation keeps a newer version from becoming active"
                                : "the setup of a server needs attention")
                        + " (" + kind.label() + ": see --json)")
                .collect(Collectors.joining());
    }

    static boolean hasAlarm(List<Risk> risks) {
        return risks.stream().anyMatch(risk -> risk.kind().isAlarm());
    }
}
