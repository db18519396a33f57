package demo;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.client.ClientPort;
import io.raftkit.client.RaftClient;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.NettyTransport;
import java.util.concurrent.Callable;

/** Commits through a client port. */
public final class ClientOfOneNode implements Callable<Void> {
    @Override
    public Void call() throws Exception {
        try (RaftNode node = RaftNode.builder()
                        .id(NodeId.of("n1"))
                        .members(Main.members(1))
                        .stateMachine(new ThreeNodes.Text())
                        .log(new MemoryLogStore())
                        .snapshots(new MemorySnapshotStore())
                        .transport(NettyTransport.create())
                        .build()
                        .start();
                ClientPort port = ClientPort.open(node, "127.0.0.1:0");
                RaftClient client = RaftClient.connect("n1=127.0.0.1:" + port.port());
                Session session = Session.open(client).get()) {
            Main.check(session.propose(Bytes.utf8("a")).get().toUtf8(), "a");
        }
        return null;
    }
}
