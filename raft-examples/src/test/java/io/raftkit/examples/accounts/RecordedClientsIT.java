package io.raftkit.examples.accounts;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.history.Call;
import io.raftkit.testkit.history.Checker;
import io.raftkit.testkit.history.HistoryRecorder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

public class RecordedClientsIT {
    private final HistoryRecorder recorder = new HistoryRecorder(System::nanoTime);

    @Test
    void answersOfThreeNodesAreLinearizable() {
        MemoryNetwork network = new MemoryNetwork();
        List<RaftNode> nodes =
                Stream.of("n1", "n2", "n3").map(id -> start(id, network)).toList();
        List<Session> sessions =
                nodes.stream().map(node -> Session.open(node).join()).toList();

        for (int i = 0; i < 100; i++) {
            CompletableFuture.allOf(
                            add("client 1", sessions.get(0), i % 7),
                            add("client 2", sessions.get(1), -i % 5),
                            balance("client 3", nodes.get(2)))
                    .exceptionally(failure -> null) // the recorder notes it
                    .join();
        }
        nodes.forEach(RaftNode::close);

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

    private static RaftNode start(String id, MemoryNetwork network) {
        return RaftNode.builder()
                .id(NodeId.of(id))
                .members("n1=memory:1", "n2=memory:2", "n3=memory:3")
                .stateMachine(new AccountsTest.Accounts())
                .log(new MemoryLogStore())
                .snapshots(new MemorySnapshotStore())
                .transport(network.transport(NodeId.of(id)))
                .build()
                .start();
    }
}
