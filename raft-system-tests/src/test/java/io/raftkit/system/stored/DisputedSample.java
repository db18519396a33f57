package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Endpoint;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import java.io.IOException;
import java.nio.file.Path;

/** Three servers. The third was outvoted and rebuilt, and has kept a copy of its wrong state. */
final class DisputedSample implements Sample {
    private static final String COPY = "disputed-1.backup";

    @Override
    public void write(Path directory) {
        OutvotedSample.outvoteThird(directory).rebuildState().join();
    }

    @Override
    public void check(Path directory) throws IOException {
        try (RaftServer third = Nodes.three(directory, Ledger::server).get(2).start()) {
            Eventually.holds(
                    "a risk that names the copy",
                    () -> third.node().risks().toString().contains(COPY));
        }
        Path restored = directory.resolve("restored");
        Path copy = directory.resolve("n3/snapshots").resolve(COPY);
        Backups.restore(copy, restored, Endpoint.parse(Nodes.SELF), (_, _) -> {});
        try (RaftServer server = Ledger.server(restored).start();
                var client = Ledger.PROTOCOL.client(Nodes.serving(server.node()))) {
            assertThat(client.query("").join())
                    .isEqualTo(Ledger.after(30, "wrong").query(""));
        }
    }
}
