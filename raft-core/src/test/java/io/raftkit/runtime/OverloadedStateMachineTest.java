package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes with fast links and disks. The state machine of the leader n1 applies 200 commands a second. */
@Tag("full")
class OverloadedStateMachineTest {
    /** A follower's first limit in bytes holds less than a second of this work. */
    private static final Bytes COMMAND = Bytes.wrap(new byte[25_000]);

    private final BusyLeader nodes = new BusyLeader();
    private final VirtualCluster cluster = nodes.cluster;

    @BeforeEach
    void start() {
        nodes.start(id -> new Echo() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                if (id.equals("n1")) {
                    cluster.pass(Duration.ofMillis(5));
                }
                return Bytes.EMPTY;
            }
        });
    }

    @Test
    void aPeakAtAFollowerCostsNoLockAndIsRefusedAsEarlyAsAtTheLeader() {
        RaftNode follower = cluster.node("n2");
        Callers callers = new Callers(cluster.loop);
        Session holder = cluster.get(Session.open(follower, Duration.ofSeconds(10)));
        callers.lockHolders.add(holder);
        callers.batches(2, 2000, 30, any -> holder.propose(Bytes.utf8("x")));

        callers.offer(400, 30, any -> follower.propose(COMMAND));

        assertThat(callers.lostLocks).isEmpty();
        assertThat(callers.successes).isGreaterThan(5_900);
        assertThat(callers.quantileMillis(0.5)).isLessThan(1500);
    }

    @Test
    void theCallersOfAllNodesGetEqualShares() {
        List<Callers> callers =
                Stream.generate(() -> new Callers(cluster.loop)).limit(3).toList();
        Callers all = new Callers(cluster.loop);

        all.offer(400, 30, any -> {
            var answer = cluster.node("n" + (1 + any % 3)).propose(COMMAND);
            callers.get(any % 3).record(answer);
            return answer;
        });

        var percent = callers.stream()
                .mapToInt(each -> 100 * each.successes / (each.successes + each.failures.size()))
                .summaryStatistics();
        assertThat(percent.getMin()).isGreaterThan(45).isGreaterThanOrEqualTo(percent.getMax() - 10);
        assertThat(all.quantileMillis(0.5)).isLessThan(1500);
    }
}
