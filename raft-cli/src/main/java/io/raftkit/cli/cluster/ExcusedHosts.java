package io.raftkit.cli.cluster;

import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that lets a command proceed although some hosts do not answer. */
public class ExcusedHosts {
    @Option(
            names = "--without",
            split = ",",
            paramLabel = "HOST",
            defaultValue = "${env:RAFTKIT_WITHOUT}",
            description = "Proceed even if these hosts are down. If they answer, they are used as usual. Groups "
                    + "that are only on unreachable hosts are not seen. Default: $RAFTKIT_WITHOUT.")
    private @Nullable List<String> hosts;

    public Set<NodeId> ids() throws IOException {
        Set<NodeId> ids = new TreeSet<>();
        for (String host : hosts == null ? List.<String>of() : hosts) {
            if (!host.isBlank()) {
                ids.add(MemberCommand.parsed(NodeId::of, host.strip()));
            }
        }
        return ids;
    }
}
