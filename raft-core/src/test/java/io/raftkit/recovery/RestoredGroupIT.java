package io.raftkit.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In real time, because {@code GroupBuilder.restore} waits for the host's disk loop. */
@Tag("full")
class RestoredGroupIT {
    @Test
    void aRestoredGroupRefusesTheCursorOfALostWrite() throws IOException {
        try (RaftHost host = RaftHost.builder()
                .id(NodeId.of("n1"))
                .address(VirtualHosts.endpoint("n1").address())
                .log(new MemorySharedLog())
                .transport(new MemoryNetwork().transport(NodeId.of("n1")))
                .groups(group -> group.stateMachine(new Text()))
                .start()) {
            RaftNode old =
                    host.group("old").members(VirtualHosts.endpoints("n1")).start();
            old.whenReady().join();
            old.propose(Bytes.utf8("a")).join();
            try (SnapshotStream backup = old.administration().backup().join()) {
                long cursor = old.apply(Bytes.utf8("lost")).join().index();
                RaftNode restored = host.group("new").restore(backup, done -> {});
                restored.whenReady().join();
                List.of("b", "c", "d")
                        .forEach(text -> restored.propose(Bytes.utf8(text)).join());

                assertThat(restored.query(Bytes.EMPTY).join().toUtf8()).isEqualTo("abcd");
                assertThatThrownBy(() -> restored.events(cursor).join())
                        .hasCauseInstanceOf(EventsDroppedException.class);
            }
        }
    }
}
