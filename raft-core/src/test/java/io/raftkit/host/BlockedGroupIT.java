package io.raftkit.host;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.model.Bytes;
import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.StateMachine;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Application code that misbehaves on the threads of a host. */
@Tag("full")
class BlockedGroupIT {
    private static final Bytes A = Bytes.utf8("a");

    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final RaftHost host = RaftHost.builder()
            .id(NodeId.of("n1"))
            .address("n1:7000")
            .log(new MemorySharedLog())
            .transport(new MemoryNetwork().transport(NodeId.of("n1")))
            .limits(HostLimits.builder().threads(1).build())
            .start();

    @AfterEach
    void close() {
        release.complete(null);
        host.close();
    }

    private RaftNode start(String group, StateMachine machine) throws Exception {
        CompletableFuture<Void> leads = new CompletableFuture<>();
        RaftNode node = host.group(group)
                .members("n1=n1:7000")
                .stateMachine(machine)
                .listener(new NodeListener() {
                    @Override
                    public void roleChanged(NodeStatus status) {
                        if (status.isLeader()) {
                            leads.complete(null);
                            release.join();
                        }
                    }
                })
                .start();
        leads.get(30, SECONDS);
        return node;
    }

    @Test
    void aGroupWorksBesideBlockedListenersAndStateMachinesThatBlockOrFail() throws Exception {
        RaftNode blocked = start("blocked", new Text() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                release.join();
                return command;
            }
        });
        RaftNode failing = start("failing", new Text() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                Thread.currentThread().interrupt();
                throw new OutOfMemoryError("expected by the test");
            }
        });
        RaftNode working = start("working", new Text());

        CompletableFuture<Bytes> late = blocked.propose(A);
        assertThat(failing.propose(A).handle((result, failure) -> failure).get(30, SECONDS))
                .isNotNull();
        assertThat(failing.failure()).isPresent();
        assertThat(working.propose(A).get(30, SECONDS).toUtf8()).startsWith("a@");
        assertThat(working.snapshot().get(30, SECONDS).index()).isPositive();
        assertThat(late.isDone() && !late.isCompletedExceptionally()).isFalse();
        assertThat(host.failure()).isEmpty();
    }
}
