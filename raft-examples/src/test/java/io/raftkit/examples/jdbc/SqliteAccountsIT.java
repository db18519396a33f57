package io.raftkit.examples.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.PreparedCommand;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each command of a session takes effect once, and gets the result of that execution, although nodes are killed. */
@Tag("full")
class SqliteAccountsIT {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Bytes DEPOSIT = Bytes.utf8("bank ada 1");
    private static final Bytes ADA = Bytes.utf8("ada");

    @TempDir
    private Path directory;

    private TestCluster<SqliteAccounts> start(int size, Duration interval) {
        return TestCluster.<SqliteAccounts>builder(size, id -> new SqliteAccounts(directory.resolve(id.value())) {
                    @Override
                    public Duration commitInterval() {
                        return interval;
                    }
                })
                .start();
    }

    @Test
    void sessionSurvivesKillsAndStopsOfTheOtherNodes() {
        try (TestCluster<SqliteAccounts> cluster = start(3, Duration.ofMillis(50))) {
            RaftNode client = cluster.followers().get(0);
            Session session = Session.open(client, LONG).join();
            List<NodeId> others = cluster.nodes().stream()
                    .map(RaftNode::id)
                    .filter(id -> !id.equals(client.id()))
                    .toList();
            List<CompletableFuture<Bytes>> results = new ArrayList<>();
            for (int round = 0; round < 6; round++) {
                for (int i = 0; i < 50; i++) {
                    results.add(session.propose(DEPOSIT, LONG));
                }
                results.get(results.size() - 50).join();
                NodeId victim = others.get(round % 2);
                if (round < 4) {
                    cluster.crash(victim);
                } else {
                    cluster.stop(victim);
                }
                cluster.restart(victim);
            }

            for (int i = 0; i < results.size(); i++) {
                assertThat(results.get(i).join().toUtf8()).isEqualTo(String.valueOf(i + 1));
            }
            for (RaftNode node : cluster.nodes()) {
                cluster.await(node.id() + " is ready", () -> node.health().isReady());
                assertThat(node.query(ADA).join().toUtf8()).isEqualTo("300");
                assertThat(node.risks()).noneMatch(risk -> risk.kind().isAlarm());
            }
        }
    }

    /** A state that skipped replayed commands would give the session another result. */
    @Test
    void replayAfterAKillGivesTheSessionItsOriginalResult() {
        try (TestCluster<SqliteAccounts> cluster = start(1, Duration.ofHours(1))) {
            RaftNode node = cluster.leader();
            Session session = Session.open(node, LONG).join();
            PreparedCommand<Bytes> deposit = session.prepare(DEPOSIT);
            assertThat(deposit.propose().join().toUtf8()).isEqualTo("1");
            node.propose(DEPOSIT).join();

            cluster.crash(node.id());
            cluster.restart(node.id());

            RaftNode restarted = cluster.leader();
            assertThat(Session.ask(restarted, deposit.handle(), LONG).join().toUtf8())
                    .isEqualTo("1");
            assertThat(restarted.query(ADA).join().toUtf8()).isEqualTo("2");
        }
    }
}
