package io.raftkit.examples.accounts;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.history.Call;
import io.raftkit.testkit.history.Checker;
import io.raftkit.testkit.history.HistoryRecorder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
public class RecordedClientsIT {
    @AutoClose
    private final TestCluster<AccountsTest.Accounts> cluster = TestCluster.start(3, AccountsTest.Accounts::new);

    private final HistoryRecorder recorder = new HistoryRecorder(System::nanoTime);

    @Test
    void answersOfThreeNodesAreLinearizable() {
        List<RaftNode> nodes = cluster.nodes();
        List<Session> sessions =
                nodes.stream().map(node -> Session.open(node).join()).toList();

        for (int i = 0; i < 100; i++) {
            CompletableFuture.allOf(
                            add("client 1", sessions.get(0), i % 7),
                            add("client 2", sessions.get(1), -i % 5),
                            balance("client 3", nodes.get(2)))
                    .join();
        }

        Checker.linearizable(new AccountsTest.AccountsModel())
                .check(recorder.history())
                .requireLinearizable();
    }

    private CompletableFuture<Bytes> add(String client, Session session, long amount) {
        return recorder.command(
                client,
                Call.of("add", amount).on("alice"),
                () -> session.propose(Bytes.utf8("alice " + amount)),
                Bytes::toUtf8);
    }

    private CompletableFuture<Bytes> balance(String client, RaftNode node) {
        return recorder.query(
                client, Call.of("balance", null).on("alice"), () -> node.query(Bytes.utf8("alice")), Bytes::toUtf8);
    }
}
