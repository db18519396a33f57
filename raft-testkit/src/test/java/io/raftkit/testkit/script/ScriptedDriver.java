package io.raftkit.testkit.script;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RequestId;
import io.raftkit.model.Snapshot;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Performs the effects of a core and prints them to the transcript. */
final class ScriptedDriver implements Effect.Visitor {
    private final NodeId id;
    private final ScriptedDisk disk;
    private final ScriptedCluster cluster;
    private final Consumer<Input> core;

    /** The cluster id of the configuration that the core reported last. */
    private ClusterId clusterId = ClusterId.NONE;

    private @Nullable Configuration configuration;

    /** Creates a driver. If an effect immediately results in an input, the driver passes it to {@code core}. */
    ScriptedDriver(NodeId id, ScriptedDisk disk, ScriptedCluster cluster, Consumer<Input> core) {
        this.id = id;
        this.disk = disk;
        this.cluster = cluster;
        this.core = core;
    }

    private void say(String what) {
        say(() -> what);
    }

    private void say(Supplier<String> what) {
        cluster.print(() -> id + " " + what.get());
    }

    private void send(NodeId to, Message message) {
        cluster.send(new InFlight(id, to, clusterId, message), disk);
    }

    /** A new process knows only the cluster that its disk names, which the core reports in its first step. */
    void starting() {
        clusterId = ClusterId.NONE;
    }

    void wiped() {
        configuration = null;
    }

    /** Handles a message, unless it comes from another cluster: a real node drops such messages too. */
    void receive(InFlight received) {
        if (received.isOf(clusterId)) {
            receive(received.from(), received.message());
        } else {
            say("ignores " + received.from() + ", which is in another cluster");
        }
    }

    /** Handles forwarded requests and their responses outside the core, as a node does. */
    private void receive(NodeId from, Message message) {
        if (message instanceof Message.ForwardProposals forwarded) {
            core.accept(new Input.Propose(forwarded.proposals()));
        } else if (message instanceof Message.ReadIndex asked) {
            core.accept(new Input.Read(asked.requests(), asked.mayUseLease()));
        } else if (message instanceof Message.ReadIndexResponse answer) {
            readAnswered(answer.requests(), answer.index());
        } else {
            core.accept(new Input.Receive(from, message));
        }
    }

    @Override
    public void persist(Effect.Persist effect) {
        LogInvariants.check(id, disk, effect);
        disk.write(effect.sequence(), effect);
        if (effect.truncateAfter() != Effect.Persist.NO_TRUNCATION) {
            say(() -> "replaces the entries after " + effect.truncateAfter() + " with "
                    + MessageFormatter.ids(effect.entries()));
        }
    }

    @Override
    public void resetLog(Effect.ResetLog effect) {
        LogInvariants.check(id, disk, effect);
        disk.write(effect.sequence(), effect);
        say("resets its log to start after " + effect.lastIncluded());
    }

    @Override
    public void send(Effect.Send effect) {
        send(effect.to(), effect.message());
    }

    @Override
    public void replicate(Effect.Replicate effect) {
        List<LogEntry> entries = disk.read(effect.previous(), effect.last());
        LogId previous = effect.previous();
        while (cluster.settings().splitsEntries() && entries.size() > 1) {
            send(effect, previous, entries.subList(0, 1));
            previous = entries.get(0).id();
            entries = entries.subList(1, entries.size());
        }
        send(effect, previous, entries);
    }

    private void send(Effect.Replicate effect, LogId previous, List<LogEntry> entries) {
        send(
                effect.to(),
                new Message.AppendEntries(effect.term(), effect.round(), previous, entries, effect.commitIndex()));
    }

    @Override
    public void sendSnapshot(Effect.SendSnapshot effect) {
        Snapshot latest = disk.snapshot();
        if (latest == null) {
            throw new IllegalStateException(id + " has no snapshot for " + effect.to());
        }
        if (!cluster.isSendingSnapshot(id, effect.to())) {
            send(effect.to(), new Message.InstallSnapshot(effect.term(), latest, latest.index() + 1));
        }
    }

    @Override
    public void fetchSnapshot(Effect.FetchSnapshot effect) {
        disk.receive(effect);
    }

    @Override
    public void installSnapshot(Effect.InstallSnapshot effect) {
        say("installs the snapshot up to " + effect.snapshot().lastIncluded());
    }

    @Override
    public void commit(Effect.Commit effect) {
        say(() -> "commits " + effect.index());
    }

    @Override
    public void compact(Effect.Compact effect) {
        LogInvariants.check(id, disk, effect);
        disk.compact(effect);
        say("compacts its log up to " + effect.upTo());
    }

    @Override
    public void accept(Effect.Accept effect) {
        LogId first = effect.first();
        LogId last = new LogId(first.term(), first.index() + effect.requests().size() - 1);
        say(() -> "accepts " + cluster.names(effect.requests()) + ": " + first
                + (last.equals(first) ? "" : " to " + last));
    }

    @Override
    public void reject(Effect.Reject effect) {
        say("rejects " + cluster.names(effect.requests()) + ": " + effect.reason());
    }

    @Override
    public void readReady(Effect.ReadReady effect) {
        answerReads(effect.requests(), effect.index());
    }

    @Override
    public void rejectReads(Effect.RejectReads effect) {
        answerReads(effect.requests(), Message.ReadIndexResponse.REFUSED);
    }

    private void answerReads(List<RequestId> requests, long index) {
        requests.stream()
                .collect(Collectors.groupingBy(RequestId::origin, TreeMap::new, Collectors.toList()))
                .forEach((origin, reads) -> {
                    if (origin.equals(id)) {
                        readAnswered(reads, index);
                    } else {
                        send(origin, new Message.ReadIndexResponse(reads, index));
                    }
                });
    }

    private void readAnswered(List<RequestId> reads, long index) {
        boolean isRefused = index == Message.ReadIndexResponse.REFUSED;
        String names = cluster.names(reads);
        say(isRefused ? "rejects " + names : "answers " + names + " after applying " + index);
    }

    @Override
    public void reconfigured(Effect.Reconfigured effect) {
        Configuration before = configuration;
        clusterId = effect.configuration().clusterId();
        configuration = effect.configuration();
        if (before != null && !before.equals(configuration)) {
            say(() -> "uses configuration " + ConfigurationSyntax.of(effect.configuration()));
        }
    }

    /** {@link ScriptedServer} prints role changes. */
    @Override
    public void roleChanged(Effect.RoleChanged effect) {}

    @Override
    public void identityLost(Effect.IdentityLost effect) {
        say("has lost its disk: the cluster expects incarnation " + MessageFormatter.of(effect.expected()));
    }

    @Override
    public void membersDiffer(Effect.MembersDiffer effect) {
        say("detects different lists of members: " + String.join("; ", effect.differences()));
    }

    @Override
    public void discovered(Effect.Discovered effect) {
        // Scripts find a server by its id alone.
    }

    @Override
    public void notAMember(Effect.NotAMember effect) {
        say("is not a member of " + ConfigurationSyntax.of(effect.cluster()));
    }

    @Override
    public void done(Effect.Done effect) {
        say("completes " + cluster.names(List.of(effect.request())) + " at index " + effect.index());
    }

    @Override
    public void notDone(Effect.NotDone effect) {
        String name = cluster.names(List.of(effect.request()));
        say("rejects " + name + ", " + effect.reason() + ": " + effect.explanation());
    }

    @Override
    public void removed(Effect.Removed effect) {
        say("is removed by the configuration at " + effect.configurationIndex());
    }

    @Override
    public void memberIdentityLost(Effect.MemberIdentityLost effect) {
        say("detects that " + effect.member() + " has lost its disk: its incarnation is now "
                + MessageFormatter.of(effect.now()));
    }

    @Override
    public void suspicious(Effect.Suspicious effect) {
        say("ignores " + effect.from() + ": " + effect.what());
    }
}
