package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.cli.Main;
import io.raftkit.examples.Jvm;
import io.raftkit.model.GroupId;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A backup of all groups of a host, with its manifest, which may record a second host as silent. */
record AllGroupsSample(boolean hasSilentHost) implements Sample {
    private static final Map<GroupId, Integer> COMMANDS = Map.of(GroupId.of("a"), 5, GroupId.of("b"), 7);

    @Override
    public void write(Path directory) throws Exception {
        String address = "127.0.0.1:" + LoopbackPorts.next();
        RaftServerBuilder source = host(directory.resolve("source")).http(address);
        if (hasSilentHost) {
            source.members(Nodes.SELF, "n2=127.0.0.1:" + LoopbackPorts.next());
        }
        try (RaftServer server = source.start()) {
            COMMANDS.forEach((group, count) -> Ledger.send(
                    Nodes.serving(server.host().group(group).members(Nodes.SELF).start()), 0, count));
            List<String> command = Jvm.command(Main.class);
            command.addAll(
                    List.of("backup", directory.resolve("backup").toString(), "--all-groups", "--server", address));
            assertThat(new ProcessBuilder(command).inheritIO().start().waitFor())
                    .isEqualTo(hasSilentHost ? 1 : 0);
        }
        if (hasSilentHost) {
            assertThat(directory.resolve("backup/raftkit.manifest")).content().contains("silent n2 ");
        }
    }

    @Override
    public void check(Path directory) throws Exception {
        assertThat(Backups.groupsIn(directory.resolve("backup"))).containsOnlyKeys(COMMANDS.keySet());
        try (RaftServer server = host(directory.resolve("restored")).start()) {
            for (var group : COMMANDS.entrySet()) {
                Path file = directory.resolve("backup/" + group.getKey() + ".raft");
                RaftNode node = Backups.restore(file, server.host(), group.getKey(), (done, total) -> {});
                Ledger.assertApplied(Nodes.serving(node), group.getValue());
            }
        }
    }

    static RaftServerBuilder host(Path directory) {
        return Nodes.server(directory).applicationName("ledger").groups(group -> group.stateMachine(Ledger.machine()));
    }
}
