package demo;

import io.raftkit.RaftNode;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.NettyIo;
import io.raftkit.transport.netty.NettyOptions;
import io.raftkit.transport.netty.NettyTransport;
import java.util.concurrent.Callable;

/** Starts a node that requires epoll. */
public final class OnEpoll implements Callable<Void> {
    @Override
    public Void call() {
        RaftNode.builder()
                .id(NodeId.of("n1"))
                .members(Main.members(1))
                .stateMachine(new ThreeNodes.Text())
                .log(new MemoryLogStore())
                .transport(NettyTransport.create(
                        NettyOptions.builder().io(NettyIo.EPOLL).build()))
                .build()
                .start()
                .close();
        return null;
    }
}
