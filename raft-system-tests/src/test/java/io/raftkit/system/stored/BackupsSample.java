package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.recovery.Restore;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import java.nio.file.Path;
import java.util.List;

/** A backup that names its group, one of imported data, and three restored members that have never run. */
final class BackupsSample implements Sample {
    private static final GroupId ORDERS = GroupId.of("orders");
    private static final Backups.Progress SILENT = (done, total) -> {};

    @Override
    public void write(Path directory) throws Exception {
        Path backup = directory.resolve("orders.raft");
        try (RaftServer server = orders(directory.resolve("source")).start()) {
            Ledger.send(Nodes.serving(server.node()), 0, 25);
            Backups.save(server.node().administration(), backup, SILENT);
        }
        Backups.create(Ledger.PROTOCOL.stateMachine(Ledger.after(15)), directory.resolve("imported.raft"), SILENT);
        for (Endpoint member : Nodes.THREE) {
            Backups.restore(
                    backup,
                    directory.resolve(member.id().value()),
                    Restore.among(ORDERS, member.id(), Nodes.THREE),
                    SILENT);
        }
    }

    @Override
    public void check(Path directory) throws Exception {
        assertThat(Backups.groupOf(directory.resolve("orders.raft"))).isEqualTo(ORDERS);
        for (String name : List.of("orders", "imported")) {
            Backups.restore(
                    directory.resolve(name + ".raft"), directory.resolve(name), Endpoint.parse(Nodes.SELF), SILENT);
        }
        Ledger.assertServes(orders(directory.resolve("orders")), 25);
        Ledger.assertServes(Ledger.server(directory.resolve("imported")), 15);

        List<RaftServer> members = Nodes.three(directory, BackupsSample::orders).stream()
                .map(RaftServerBuilder::start)
                .toList();
        try {
            for (int i = 0; i < members.size(); i++) {
                Ledger.assertApplied(Nodes.serving(members.get(i).node()), 25 + i);
            }
        } finally {
            members.forEach(RaftServer::close);
        }
    }

    private static RaftServerBuilder orders(Path directory) {
        return Ledger.server(directory).set("group", ORDERS.value());
    }
}
