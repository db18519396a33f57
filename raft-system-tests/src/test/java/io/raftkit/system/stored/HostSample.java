package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.model.GroupId;
import io.raftkit.server.RaftServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A shared log. The busy group frees its first segments, so the entries of the idle one were moved. */
final class HostSample implements Sample {
    @Override
    public void write(Path directory) throws IOException {
        RaftHost host = start(directory).host();
        for (String name : List.of("idle", "busy", "removed")) {
            Pairs.send(Nodes.ready(host.group(name).members(Nodes.SELF).start()), 0, 5);
        }
        for (int i = 5; i < 2405; i += 200) {
            Pairs.send(node(host, "busy"), i, i + 200);
            node(host, "busy").snapshot().join();
        }
        host.remove(GroupId.of("removed"));
        Pairs.send(node(host, "busy"), 2405, 2450);
    }

    @Override
    public void check(Path directory) throws IOException {
        assertThat(Nodes.files(directory, "**00001.seg"))
                .as("the first segment")
                .isEmpty();
        try (RaftServer server = start(directory)) {
            assertThat(server.host().stored()).containsExactlyInAnyOrder(GroupId.of("idle"), GroupId.of("busy"));
            Pairs.assertApplied(node(server.host(), "idle"), 5);
            Pairs.assertApplied(node(server.host(), "busy"), 2450);
        }
    }

    private static RaftNode node(RaftHost host, String name) {
        assertThat(host.startFailure(GroupId.of(name))).isEmpty();
        return Nodes.ready(host.node(GroupId.of(name)).orElseThrow());
    }

    private static RaftServer start(Path directory) {
        return Nodes.server(directory)
                .groups(group -> group.stateMachine(Pairs.onHeap()))
                .start();
    }
}
