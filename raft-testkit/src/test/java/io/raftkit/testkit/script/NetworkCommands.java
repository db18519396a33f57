package io.raftkit.testkit.script;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** The script commands that deliver, delay, drop, duplicate and forge messages. */
final class NetworkCommands {
    private static final int MOST_ROUNDS = 1_000;

    private final Servers servers;
    private final ScriptedNetwork network;
    private final Transcript transcript;
    private final ScriptedCluster cluster;

    NetworkCommands(Servers servers, ScriptedNetwork network, Transcript transcript, ScriptedCluster cluster) {
        this.cluster = cluster;
        this.servers = servers;
        this.network = network;
        this.transcript = transcript;
    }

    /** The commands by name. Each takes the words after its name. */
    Map<String, Consumer<List<String>>> verbs() {
        Map<String, Consumer<List<String>>> verbs = new TreeMap<>();
        verbs.put("deliver", words -> deliver(some(words, network::take)));
        verbs.put("drop", words -> some(words, network::take));
        verbs.put("hold", words -> some(words, network::hold));
        verbs.put("release", words -> some(words, network::release));
        verbs.put("duplicate", words -> some(words, network::duplicate));
        verbs.put("reverse", words -> some(words, network::reverse));
        verbs.put("stabilize", words -> stabilize(servers.named(words)));
        verbs.put("exchange", this::exchangeRounds);
        verbs.put("cut", words -> ScriptedNetwork.Link.parse(words, servers::id).forEach(network::cut));
        verbs.put("heal", this::heal);
        verbs.put("forge", this::forge);
        return verbs;
    }

    /** Applies {@code action} to the messages that {@code words} select. Throws if there are none: a script error. */
    private List<InFlight> some(List<String> words, Function<MessageSelection, List<InFlight>> action) {
        List<InFlight> messages = action.apply(MessageSelection.parse(words, Servers.ids(servers.all())));
        if (messages.isEmpty()) {
            throw new IllegalStateException("no message in flight matches");
        }
        return messages;
    }

    /** Messages that a delivery triggers stay in flight. Messages to a crashed server are lost. */
    private void deliver(List<InFlight> messages) {
        for (InFlight next : messages) {
            ScriptedServer target = servers.named(next.to());
            if (target.isUp()) {
                target.receive(next);
            }
        }
    }

    /** Syncs disks and delivers messages among these servers until there is nothing left to do. */
    void stabilize(Collection<ScriptedServer> among) {
        stabilize(among, () -> false);
    }

    /** The same, but stops after the first round after which {@code isDone} holds. */
    void stabilize(Collection<ScriptedServer> among, BooleanSupplier isDone) {
        for (int round = 0; !isDone.getAsBoolean() && exchange(among); round++) {
            if (round == MOST_ROUNDS) {
                throw new IllegalStateException(
                        "not stable after " + MOST_ROUNDS + " rounds: the servers keep sending messages or writing");
            }
        }
    }

    private void exchangeRounds(List<String> words) {
        Collection<ScriptedServer> among = servers.named(words.subList(1, words.size()));
        for (int left = Integer.parseInt(words.get(0)); left > 0 && exchange(among); left--) {
            // Messages and writes of the last round stay pending.
        }
    }

    /** Loses the messages in flight from and to all other servers. */
    void isolate(Collection<ScriptedServer> among) {
        network.isolate(Servers.ids(among));
    }

    /** Syncs these servers' disks and delivers the messages among them once; false if there was nothing to do. */
    boolean exchange(Collection<ScriptedServer> among) {
        boolean hasWritten = false;
        for (ScriptedServer server : among) {
            hasWritten |= server.isWorking() && server.sync(ScriptedServer.ALL);
        }
        List<InFlight> messages = network.takeAmong(Servers.ids(among));
        deliver(messages);
        return hasWritten || !messages.isEmpty();
    }

    private void heal(List<String> words) {
        if (words.isEmpty()) {
            network.healAll();
        } else {
            ScriptedNetwork.Link.parse(words, servers::id).forEach(network::heal);
        }
    }

    private void forge(List<String> words) {
        ScriptedNetwork.Link link =
                ScriptedNetwork.Link.parse(words.subList(0, 3), servers::id).get(0);
        ScriptedServer sender = servers.named(words.get(0));
        String text = String.join(" ", words.subList(3, words.size()));
        InFlight forged = new InFlight(
                link.from(),
                link.to(),
                ClusterId.NONE,
                MessageParser.of(
                        text,
                        ScriptedDisk.firstIncarnation(sender.id().value()),
                        id -> entry(sender, id),
                        lastIncluded -> snapshot(sender, lastIncluded)));
        cluster.forged(forged);
        network.send(forged);
        transcript.print(forged + " (forged)");
    }

    /** The entry in the sender's log, or a new one with that id. */
    private static LogEntry entry(ScriptedServer sender, LogId wanted) {
        return sender.disk().log().stream()
                .filter(entry -> entry.id().equals(wanted))
                .findFirst()
                .orElseGet(() -> LogEntry.of(wanted, EntryType.COMMAND, 0, Bytes.utf8(wanted.toString())));
    }

    /** The sender's latest snapshot, or a new one with that id. */
    private static Snapshot snapshot(ScriptedServer sender, LogId wanted) {
        Snapshot latest = sender.disk().snapshot();
        return latest != null && latest.lastIncluded().equals(wanted)
                ? latest
                : new Snapshot(
                        new SnapshotMetadata(
                                wanted,
                                sender.status().configurationIndex(),
                                sender.status().configuration(),
                                0),
                        0,
                        0);
    }
}
