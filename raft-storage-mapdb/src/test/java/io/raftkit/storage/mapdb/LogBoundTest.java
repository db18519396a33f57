package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.spi.SharedLog;
import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LogBoundTest {
    private static final int BOUND = 1 << 20;
    private static final Bytes COMMAND = Bytes.wrap(new byte[4 << 10]);

    private final HostsOnFiles hosts = new HostsOnFiles(CrashFileSystem.create());
    private SharedLog log = hosts.log("n1");

    private static final class Large extends Counter {
        @Override
        public Capture capture() {
            return target -> target.write(new byte[2 * BOUND]);
        }
    }

    private static final class OnDisk extends MapDbStateMachine {
        OnDisk(Path directory) {
            super(MapDbState.open(directory, 1 << 18));
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return query;
        }
    }

    private RaftHost start(long bound) {
        log = hosts.log("n1");
        return hosts.builder("n1").log(log).maxLogBytes(bound).start();
    }

    private static GroupBuilder alone(RaftHost host, String group) {
        return host.group(group).members(List.of(host.endpoint()));
    }

    private void write(Collection<RaftNode> nodes, int rounds) {
        hosts.pass(3);
        for (int round = 0; round < rounds; round++) {
            List<CompletableFuture<Bytes>> results =
                    nodes.stream().map(node -> node.propose(COMMAND)).toList();
            hosts.loop.pass(Duration.ofMillis(50));
            assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
        }
        hosts.pass(2);
    }

    @Test
    void groupsShareTheBoundAndFollowersNeedNoSnapshots() {
        RaftHost host = start(BOUND);
        for (RaftHost each :
                List.of(host, hosts.builder("n2").maxLogBytes(BOUND).start())) {
            for (int group = 0; group < 8; group++) {
                each.group("g" + group)
                        .members(HostsOnFiles.endpoints("n1", "n2"))
                        .start();
            }
        }
        hosts.pass(15);

        write(host.nodes().values(), 80);

        assertThat(log.entryBytes()).isBetween(1L, (long) BOUND);
        assertThat(hosts.files.used()).isLessThan(2 * (2L * BOUND + 3 * HostsOnFiles.SEGMENT_BYTES));
        assertThat(hosts.received).isZero();
        assertThat(host.risks()).isEmpty();
    }

    @Test
    void aLongLogIsShortenedAfterARestartWithoutWrites() {
        try (RaftHost host = start(Long.MAX_VALUE)) {
            write(List.of(alone(host, "a").start(), alone(host, "b").start()), 150);
            assertThat(log.entryBytes()).isGreaterThan(BOUND);
        }

        RaftHost host = start(BOUND);
        hosts.pass(5);

        assertThat(log.entryBytes()).isLessThan(BOUND);
        CompletableFuture<Bytes> count =
                host.node(GroupId.of("a")).orElseThrow().query(Bytes.EMPTY);
        hosts.pass(1);
        assertThat(count).isCompletedWithValue(Bytes.utf8("150"));
    }

    @Test
    void aStateOnDiskNeedsNoSnapshot() {
        write(List.of(alone(start(BOUND), "a").stateMachine(OnDisk::new).start()), 600);

        assertThat(log.entryBytes()).isLessThan(BOUND);
        assertThat(hosts.taken).isZero();
    }

    @Test
    void aLargeStateKeepsItsLogWithARiskUntilASnapshotPaysOff() {
        RaftHost host = start(BOUND);
        RaftNode large = alone(host, "large").stateMachine(new Large()).start();
        write(List.of(large), 600);
        write(List.of(alone(host, "small").start()), 50);
        hosts.pass(30);

        assertThat(hosts.taken).isOne();
        assertThat(host.risks()).singleElement().asString().contains("maxLogBytes", "most of them of large.");

        write(List.of(large), 190);
        assertThat(hosts.taken).isEqualTo(2);
        assertThat(host.risks()).isEmpty();
    }
}
