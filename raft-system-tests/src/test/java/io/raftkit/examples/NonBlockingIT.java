package io.raftkit.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes that run the application on the loop of their messages. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class NonBlockingIT {
    private static final int COMMANDS = 5_000;

    private final AtomicInteger openCaptures = new AtomicInteger();
    private final Set<String> threads = ConcurrentHashMap.newKeySet();

    private final class Counter implements StateMachine {
        private int count;

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            threads.add(Thread.currentThread().getName());
            return Bytes.utf8(Integer.toString(++count));
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(Integer.toString(count));
        }

        @Override
        public Capture capture() {
            Bytes captured = Bytes.utf8(Integer.toString(count));
            openCaptures.incrementAndGet();
            return new Capture() {
                @Override
                public void writeTo(OutputStream target) throws IOException {
                    captured.writeTo(target);
                }

                @Override
                public void close() {
                    openCaptures.decrementAndGet();
                }
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            count = Integer.parseInt(Bytes.wrap(source.readAllBytes()).toUtf8());
        }
    }

    @Test
    void commandsReadsSnapshotsAndCloseWorkOnOneLoop() throws Exception {
        List<Integer> ports = LoopbackPorts.next(3);
        List<Endpoint> members = IntStream.range(0, 3)
                .mapToObj(i -> Endpoint.parse("n" + (i + 1) + "=127.0.0.1:" + ports.get(i)))
                .toList();
        List<RaftNode> nodes =
                members.stream().map(member -> start(member.id(), members)).toList();
        RaftNode leader = Eventually.returns(
                "a leader",
                () -> nodes.stream().filter(node -> node.status().isLeader()).findFirst());

        Session session = Session.open(leader).get(); // applies each command once, even if the leader changes
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            answers.add(session.propose(Bytes.utf8("add")));
        }
        for (CompletableFuture<Bytes> answer : answers) {
            answer.get();
        }
        String read = Eventually.returns("a linearizable read", () -> {
            try {
                return Optional.of(nodes.get(0)
                        .query(Bytes.EMPTY, Consistency.LINEARIZABLE)
                        .get()
                        .toUtf8());
            } catch (Exception e) {
                return Optional.empty();
            }
        });
        answers.clear();
        for (int i = 0; i < COMMANDS; i++) {
            answers.add(leader.propose(Bytes.utf8("add")));
        }
        nodes.forEach(RaftNode::close);

        assertThat(read).isEqualTo(Integer.toString(COMMANDS));
        assertThat(leader.status().snapshotIndex()).isPositive();
        assertThat(answers).as("requests at the closed leader").allMatch(CompletableFuture::isDone);
        assertThat(openCaptures).hasValue(0);
        assertThat(threads).allMatch(name -> name.endsWith("-raft"));
    }

    private RaftNode start(NodeId id, List<Endpoint> members) {
        return RaftNode.builder()
                .id(id)
                .members(members)
                .stateMachine(new Counter())
                .log(new MemoryLogStore())
                .snapshots(new MemorySnapshotStore())
                .transport(NettyTransport.create())
                .config(RaftConfig.builder().snapshotEntries(500).build())
                .nonBlocking()
                .build()
                .start();
    }
}
