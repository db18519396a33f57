package io.raftkit.testkit.script;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.RaftCore;
import io.raftkit.consensus.ReadLease;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RequestId;
import io.raftkit.model.ServerRole;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks what servers claim and believe against what has really been committed and stored. {@link SafetyInvariants}
 * records that history, and checks the claims of votes and acknowledgements.
 */
final class HistoryInvariants {
    private static final Pattern LOST_ENTRY = Pattern.compile("no longer has entry (\\d+)");

    private final Servers servers;

    /** The last entry that was committed when each read arrived at its first server. */
    private final Map<RequestId, Long> reads = new HashMap<>();

    private final Map<RequestId, Configuration> changes = new HashMap<>();

    private final ShownLogs shownLogs = new ShownLogs();

    HistoryInvariants(Servers servers) {
        this.servers = servers;
    }

    /** Checks a step, whose commits {@code history} already has. */
    void stepped(Step step, SafetyInvariants history, ScriptSettings settings) {
        ScriptedServer server = step.server();
        if (step.input() instanceof Input.Read read) {
            read.requests()
                    .forEach(id -> reads.putIfAbsent(id, history.lastCommitted().index()));
        } else if (step.input() instanceof Input.ChangeMembership change) {
            changes.put(change.request(), change.target());
        } else if (step.input() instanceof Input.Receive received && server.leads()) {
            matchIndexIsStored(server, received.from());
        }
        for (Effect effect : step.effects()) {
            check(server, effect, history);
        }
        supportsNoLoss(step, history);
        shownLogs.stepped(step);
        if (step.before().role() == ServerRole.NEWCOMER && server.status().role() != ServerRole.NEWCOMER) {
            admissionIsCommitted(server, step.input(), history);
        }
        if (server.running().knowsItsRemoval()) {
            removedServerIsNoVoter(server, history);
        }
        if (settings.hasOneTime()) {
            leasesAreCurrent(history);
        }
    }

    /** Checks what can change without a step, or is too expensive to check after each. */
    void commandEnded(SafetyInvariants history, ScriptSettings settings) {
        if (settings.hasOneTime()) {
            leasesAreCurrent(history);
        }
        if (!history.configurations().isEmpty()) {
            servers.all().forEach(server -> couldNotWinWithoutCommitted(server, history));
        }
    }

    private void check(ScriptedServer server, Effect effect, SafetyInvariants history) {
        if (effect instanceof Effect.Send send) {
            claimIsTrue(server, send.to(), send.message(), history);
        } else if (effect instanceof Effect.Replicate replicate) {
            require(
                    replicate.commitIndex() <= history.lastCommitted().index(),
                    "True Claims",
                    () -> server.id() + " announces the commit of " + replicate.commitIndex());
        } else if (effect instanceof Effect.ReadReady ready) {
            ready.requests().forEach(read -> readIsFresh(server, read, ready.index()));
        } else if (effect instanceof Effect.Removed removed) {
            Configuration by = history.configurations().get(removed.configurationIndex());
            require(
                    by != null && !by.names(server.id(), server.disk().incarnation()),
                    "True Removal",
                    () -> server.id() + " believes that entry " + removed.configurationIndex() + " has removed it");
        } else if (effect instanceof Effect.Done done) {
            changeIsCommitted(server, done, history);
        } else if (effect instanceof Effect.Suspicious suspicious && !isTrueLoss(suspicious)) {
            throw new Violation(
                    "No False Alarm", server.id() + " suspects " + suspicious.from() + ": " + suspicious.what());
        }
    }

    private boolean isTrueLoss(Effect.Suspicious suspicious) {
        Matcher entry = LOST_ENTRY.matcher(suspicious.what());
        return entry.find() && servers.named(suspicious.from()).disk().hasLost(Long.parseLong(entry.group(1)));
    }

    /** A server that has lost a committed entry supports no log without it, for as long as it must wait. */
    private static void supportsNoLoss(Step step, SafetyInvariants history) {
        ScriptedServer server = step.server();
        LogId lost = server.disk().durableOrLostLast();
        if (!server.disk().lacksLostEntries()
                || !server.mustAwaitVoters()
                || history.lastCommitted().index() == 0) {
            return;
        }
        LogId needed =
                history.idAt(Math.min(lost.index(), history.lastCommitted().index()));
        boolean grants = step.input() instanceof Input.Receive asked
                && asked.message() instanceof Message.RequestPreVote request
                && request.lastLog().compareTo(needed) < 0
                && ShownLogs.grants(step, asked.from());
        require(
                !grants || needed.compareTo(lost) > 0,
                "Roll Call",
                () -> server.id() + " grants a pre-vote to a log without the committed " + needed
                        + ", which it has lost");
    }

    private static void claimIsTrue(ScriptedServer sender, NodeId to, Message message, SafetyInvariants history) {
        if (message instanceof Message.Removed notice) {
            long index = notice.configurationIndex();
            require(
                    history.configurations().containsKey(index)
                            && history.configurations().tailMap(index).values().stream()
                                    .anyMatch(each -> !each.concerns(to)),
                    "True Removal",
                    () -> sender.id() + " tells " + to + " that entry " + index
                            + " has removed it, which is not committed");
        } else if (message instanceof Message.RequestVote request
                && sender.status().role() == ServerRole.CANDIDATE) {
            // A request that has waited for the disk is late, like one that has waited in the network.
            require(
                    request.term() < sender.status().term() || sender.disk().has(request.lastLog()),
                    "True Claims",
                    () -> sender.id() + " campaigns with " + request.lastLog() + ", which it lacks");
        }
    }

    private void readIsFresh(ScriptedServer server, RequestId read, long index) {
        long committed = reads.getOrDefault(read, 0L);
        require(
                index >= committed,
                "Fresh Reads",
                () -> server.id() + " answers a read at " + index + ", although " + committed
                        + " was committed before");
    }

    private void changeIsCommitted(ScriptedServer server, Effect.Done done, SafetyInvariants history) {
        Configuration target = changes.remove(done.request());
        if (target == null) {
            return; // a transfer
        }
        Configuration committed = history.configurations().get(done.index());
        require(
                committed != null && !committed.isJoint() && committed.voters().equals(target.voters()),
                "True Claims",
                () -> server.id() + " completes a change that entry " + done.index() + " has not committed");
    }

    /** A newcomer stops asking only as an initial member, or when a committed entry has added its incarnation. */
    private static void admissionIsCommitted(ScriptedServer server, Input input, SafetyInvariants history) {
        if (input instanceof Input.Receive received
                && received.message() instanceof Message.IntroduceResponse answer
                && answer.index() > 1) {
            Incarnation incarnation = server.disk().incarnation();
            require(
                    !answer.configuration().names(server.id(), incarnation)
                            || history.configurations().isEmpty()
                            || history.configurations().values().stream()
                                    .anyMatch(each -> each.names(server.id(), incarnation)),
                    "True Admission",
                    () -> received.from() + " has admitted " + server.id() + " by entry " + answer.index()
                            + ", which is not committed");
        }
    }

    private static void removedServerIsNoVoter(ScriptedServer server, SafetyInvariants history) {
        Configuration committed = history.configurations().lastEntry().getValue();
        require(
                !committed.isVoter(server.id(), server.disk().incarnation()),
                "True Removal",
                () -> server.id() + " believes in its removal, but votes in " + ConfigurationSyntax.of(committed));
    }

    /** Only a leader of a later term can take entries from a follower that has acknowledged them. */
    private void matchIndexIsStored(ScriptedServer leader, NodeId from) {
        NodeStatus status = leader.status();
        ScriptedDisk disk = servers.named(from).disk();
        if (!status.configuration().names(from, disk.incarnation())
                || disk.hardState().term() > status.term()) {
            return;
        }
        for (RaftCore.Replica follower : leader.running().followers()) {
            require(
                    !follower.id().equals(from)
                            || disk.keepsUpTo(follower.matchIndex())
                            || disk.hasLost(follower.matchIndex()),
                    "Match Index Is Durable",
                    () -> leader.id() + " believes that " + from + " has entry " + follower.matchIndex());
        }
    }

    private void leasesAreCurrent(SafetyInvariants history) {
        for (ScriptedServer server : servers.all()) {
            ReadLease lease = server.leads() ? server.running().readLease() : null;
            if (lease != null && lease.isValidAt(server.clocks())) {
                require(
                        !history.hasLeaderAfter(server.status().term()),
                        "No Lease Overlap",
                        () -> server.id() + " holds a lease of term "
                                + server.status().term() + ", although a later term has a leader");
            }
        }
    }

    /**
     * Looks one power failure and one election ahead: no server that lacks a committed entry may find a majority. A voter
     * that has lost entries must vote as if it had them, which the election itself shows.
     */
    private void couldNotWinWithoutCommitted(ScriptedServer candidate, SafetyInvariants history) {
        LogId committed = history.lastCommitted();
        Configuration own =
                candidate.disk().keeps(committed) ? null : candidate.disk().durableConfiguration();
        if (own != null) {
            LogId last = candidate.disk().durableLast();
            require(
                    !servers.areMajority(
                            own, voter -> voter.disk().durableOrLostLast().compareTo(last) <= 0),
                    "Leader Completeness",
                    () -> candidate.id() + " could be elected by " + ConfigurationSyntax.of(own) + " with a log up to "
                            + last + ", without the committed " + committed);
        }
    }

    private static void require(boolean holds, String property, Supplier<String> finding) {
        if (!holds) {
            throw new Violation(property, finding.get());
        }
    }
}
