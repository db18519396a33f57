package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.spi.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The raft loop publishes the lease of a step before it performs the effects, because other threads run between any
 * two effects. The simulation runs each task whole, and cannot see that. Here, a client and the apply loop make a lease
 * read while the raft loop is inside {@code Transport.send}.
 */
class LeaseOrderTest {
    private static final String NO_ANSWER = "no answer yet";

    private final VirtualCluster cluster = new VirtualCluster();
    private final List<String> answers = new ArrayList<>();
    private Predicate<Message> triggersRead = any -> false;
    private boolean isReading;

    /** An apply loop that runs the task of a read at once. */
    private final class EagerApplyLoop extends ForwardingLoop {
        EagerApplyLoop() {
            super(cluster.loop);
        }

        @Override
        public EventLoop open(String name) {
            return name.endsWith("-apply") ? this : cluster.loop;
        }

        @Override
        public void execute(Runnable task) {
            if (isReading) {
                task.run();
            } else {
                super.execute(task);
            }
        }
    }

    @BeforeEach
    void start() {
        for (String id : List.of("n1", "n2", "n3")) {
            cluster.start(
                    id,
                    builder -> builder.members("n1=n1", "n2=n2", "n3=n3")
                            .loops(new EagerApplyLoop())
                            .transport(cluster.losing(id, message -> {
                                if (triggersRead.test(message)) {
                                    triggersRead = any -> false;
                                    answers.add(readAtOnce(cluster.node(id)));
                                }
                                return false;
                            })));
        }
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(5));
        cluster.get(cluster.leader().administration().changeMembers(now -> now.withLeaseMillis(500)));
        cluster.get(cluster.leader().propose(Bytes.utf8("a")));
        cluster.pass(ELECTION_TIMEOUT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String readAtOnce(RaftNode node) {
        isReading = true;
        CompletableFuture<Bytes> answer = node.query(Bytes.EMPTY, Consistency.LEASE);
        isReading = false;
        return answer.isDone() ? answer.join().toUtf8() : NO_ANSWER;
    }

    @Test
    void leaseHoldsWhileAHeartbeatLeaves() {
        triggersRead = Message.AppendEntries.class::isInstance;
        cluster.pass(ELECTION_TIMEOUT);
        assertThat(answers).containsExactly("a");
    }

    /** The target may be elected, and acknowledge writes, before the raft loop continues. */
    @Test
    void leaseHasEndedWhenTimeoutNowLeaves() {
        triggersRead = Message.TimeoutNow.class::isInstance;
        cluster.get(cluster.leader().administration().transferLeadership());
        assertThat(answers).containsExactly(NO_ANSWER);
    }

    /** The follower may apply the write, and show it to a client, before the raft loop continues. */
    @Test
    void leaseCoversACommitIndexWhenItLeaves() {
        long before = cluster.leader().status().commitIndex();
        triggersRead = message -> message instanceof Message.AppendEntries sent && sent.commitIndex() > before;
        cluster.get(cluster.leader().propose(Bytes.utf8("b")));
        assertThat(answers).containsExactly(NO_ANSWER);
    }
}
