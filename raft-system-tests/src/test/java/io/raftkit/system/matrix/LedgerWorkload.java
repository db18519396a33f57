package io.raftkit.system.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Makes deposits, and holds answers, events and replicas against a {@link Model}. */
final class LedgerWorkload implements Workload {
    /** No multiple of the threshold, so that entries follow the latest snapshot or commit. */
    private static final int DEPOSITS = Cluster.SNAPSHOT_ENTRIES + 1;

    private final Cluster cluster;
    private final Commands commands;
    private final Function<RaftAccess, RaftAccess> machine;
    private final boolean hasSession;
    private final Model model = new Model();

    LedgerWorkload(Cluster cluster, Function<RaftAccess, RaftAccess> machine, boolean hasSession) {
        this.cluster = cluster;
        this.commands = cluster.cell().commands();
        this.machine = machine;
        this.hasSession = hasSession;
    }

    @Override
    public void write(RaftAccess all) {
        deposit(all, DEPOSITS, false);
        RaftAccess access = machine.apply(all);
        awaitTimer(access);
        checkReport(access);
    }

    @Override
    public void setTimer(RaftAccess all) {
        deposit(all, 1, true);
    }

    private void deposit(RaftAccess all, int count, boolean isSlow) {
        RaftAccess access = machine.apply(all);
        int installed = cluster.installedSnapshots();
        long before = read(access, Ledger.PREDICTED).index();
        List<String> events = new ArrayList<>();
        try (Commands.Teller teller = hasSession ? inSession(access) : withoutSession((RaftNode) all)) {
            for (int i = 0; i < count; i++) {
                Model.Step step = model.next(hasSession, isSlow);
                assertThat(cluster.get(teller.deposits().apply(step.deposit())))
                        .as("the answer to %s", step.deposit())
                        .isEqualTo(step.answer());
                events.add(step.event());
            }
        }
        cluster.await("the end of the session", () -> !state(access).contains(Ledger.SESSION));
        try {
            assertThat(events(access, before, events.size())).as("events").isEqualTo(events);
        } catch (EventsDroppedException e) {
            cluster.await("the snapshot that explains " + e, () -> cluster.installedSnapshots() > installed);
        }
    }

    private Commands.Teller inSession(RaftAccess access) {
        return cluster.ask(() -> commands.openSession(access));
    }

    private Commands.Teller withoutSession(RaftNode node) {
        return new Commands.Teller(
                deposit -> CompletableFuture.completedFuture(
                        commands.result(cluster.ask(() -> node.propose(commands.encode(deposit))))),
                () -> {});
    }

    private List<String> events(RaftAccess access, long after, int count) {
        List<String> events = new ArrayList<>();
        long index = after;
        while (events.size() < count) {
            for (Published published : cluster.get(access.events(index))) {
                published.events().forEach(event -> events.add(event.toUtf8()));
                index = published.index();
            }
        }
        return events;
    }

    @Override
    public void checkReplicas() {
        List<RaftAccess> replicas = new ArrayList<>();
        for (RaftNode node : cluster.nodes()) {
            RaftAccess replica = machine.apply(node);
            awaitTimer(replica);
            assertThat(state(replica)).as("the state at %s", node.id()).isEqualTo(model.state());
            checkReport(replica);
            replicas.add(replica);
        }
        cluster.await("answers of all replicas at one index", () -> areEqualAtOneIndex(replicas));
    }

    /** Returns false if an entry was applied between the reads. */
    private boolean areEqualAtOneIndex(List<RaftAccess> replicas) {
        List<Applied> answers = replicas.stream()
                .map(replica -> read(replica, Ledger.EVERYTHING))
                .toList();
        if (answers.stream().map(Applied::index).distinct().count() > 1) {
            return false;
        }
        assertThat(answers.stream()
                        .map(answer -> commands.result(answer.result()))
                        .distinct())
                .as("the different replicas")
                .hasSizeLessThan(2);
        return true;
    }

    private void checkReport(RaftAccess access) {
        assertThat(commands.result(read(access, Ledger.REPORT).result()))
                .as("the answer in two steps")
                .isEqualTo(model.state());
    }

    private void awaitTimer(RaftAccess access) {
        cluster.await("the timer", () -> !state(access).contains(Ledger.DUE));
    }

    private String state(RaftAccess access) {
        return commands.result(read(access, Ledger.PREDICTED).result());
    }

    private Applied read(RaftAccess access, String query) {
        return cluster.ask(() -> access.read(Bytes.utf8(query), Consistency.LINEARIZABLE));
    }
}
