package io.raftkit.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Leaders;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes that run the application on the loop of their messages. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class NonBlockingIT {
    private static final int COMMANDS = 5_000;

    private final AtomicInteger openCaptures = new AtomicInteger();
    private final Set<String> threads = ConcurrentHashMap.newKeySet();

    @AutoClose
    private final TestCluster<WatchedCounter> cluster = TestCluster.builder(3, id -> new WatchedCounter())
            .transport(id -> NettyTransport.create())
            .config(RaftConfig.builder().snapshotEntries(500).build())
            .configure((id, node) -> node.nonBlocking())
            .start();

    /** Notes the threads that apply commands, and the captures that are not closed. */
    private final class WatchedCounter extends Counter {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            threads.add(Thread.currentThread().getName());
            return super.apply(context, command);
        }

        @Override
        public Capture capture() {
            Capture captured = super.capture();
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
    }

    @Test
    void commandsReadsSnapshotsAndCloseWorkOnOneLoop() throws Exception {
        List<RaftNode> nodes = cluster.nodes();
        RaftNode leader = cluster.leader();

        Session session = Session.open(leader).get(); // applies each command once, even if the leader changes
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            answers.add(session.propose(Bytes.utf8("add")));
        }
        for (CompletableFuture<Bytes> answer : answers) {
            answer.get();
        }
        String read = Leaders.ask(cluster::leader, any -> nodes.get(0).query(Bytes.EMPTY, Consistency.LINEARIZABLE))
                .toUtf8();
        answers.clear();
        for (int i = 0; i < COMMANDS; i++) {
            answers.add(leader.propose(Bytes.utf8("add")));
        }
        nodes.forEach(RaftNode::close);

        assertThat(read).isEqualTo(Integer.toString(COMMANDS));
        assertThat(leader.status().snapshotIndex()).isPositive();
        assertThat(answers).as("requests at the closed leader").allMatch(CompletableFuture::isDone);
        assertThat(openCaptures).hasValue(0);
        assertThat(threads).isNotEmpty().allMatch(name -> name.endsWith("-raft"));
    }
}
