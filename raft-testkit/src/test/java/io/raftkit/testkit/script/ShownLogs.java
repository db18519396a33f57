package io.raftkit.testkit.script;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.consensus.RaftCore;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a restarted server supports only the best log that it has been shown (ADR 0069). It cannot know whether
 * it has lost entries, so this holds after every restart, which is far more common than a loss that matters.
 */
final class ShownLogs {
    /** For each started core, the log in the latest request for a pre-vote of each server. */
    private final Map<RaftCore, Map<NodeId, LogId>> shown = new HashMap<>();

    /** The cores that may hold no roll call, or may have ended it. */
    private final Set<RaftCore> exempt = new HashSet<>();

    void stepped(Step step) {
        ScriptedServer server = step.server();
        RaftCore core = server.running();
        Input.Receive received = step.input() instanceof Input.Receive each ? each : null;
        boolean isNewcomer = step.before().role() == ServerRole.NEWCOMER; // which ignores these requests
        if (isNewcomer || server.leads() || (received != null && isFromLeader(received.message()))) {
            exempt.add(core);
        }
        if (received == null || !(received.message() instanceof Message.RequestPreVote request)) {
            return;
        }
        if (exempt.contains(core) || core.trustsLog() || !server.mustAwaitBetterLog()) {
            return;
        }
        Map<NodeId, LogId> logs = shown.computeIfAbsent(core, _ -> new HashMap<>());
        logs.put(received.from(), request.lastLog());
        LogId best = Collections.max(logs.values());
        if (grants(step, received.from()) && request.lastLog().compareTo(best) < 0) {
            throw new Violation(
                    "Roll Call", server.id() + " supports a log up to " + request.lastLog() + ", but has seen " + best);
        }
        LogId own = server.disk().durableLast();
        if (request.lastLog().compareTo(own) > 0 && !core.awaitedVoters().contains(received.from())) {
            throw new Violation(
                    "Roll Call", server.id() + " would campaign with " + own + ", but has seen " + request.lastLog());
        }
    }

    private static boolean isFromLeader(Message message) {
        return message instanceof Message.AppendEntries
                || message instanceof Message.InstallSnapshot
                || message instanceof QuietMessage.Mark;
    }

    /** Whether the step grants the pre-vote of this server. */
    static boolean grants(Step step, NodeId candidate) {
        return step.effects().stream()
                .anyMatch(effect -> effect instanceof Effect.Send send
                        && send.to().equals(candidate)
                        && send.message() instanceof Message.PreVoteResponse answer
                        && answer.granted());
    }
}
