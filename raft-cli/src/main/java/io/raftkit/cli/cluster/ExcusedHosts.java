package io.raftkit.cli.cluster;

import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The option that lets a command proceed although some hosts do not answer. */
public class ExcusedHosts {
    private static final String OPTION = "--without";
    private static final String VARIABLE = "RAFTKIT_WITHOUT";

    @Option(
            names = OPTION,
            split = ",",
            paramLabel = "HOST",
            defaultValue = "${env:" + VARIABLE + "}",
            description = "Proceed even if these hosts are down. If they answer, they are used as usual. Groups "
                    + "that are only on unreachable hosts are not seen. Default: $RAFTKIT_WITHOUT.")
    private @Nullable List<String> hosts;

    /** The excused hosts of a command. The environment also applies to commands that lack the option. */
    static List<String> namesIn(CommandSpec command) {
        OptionSpec option = command.findOption(OPTION);
        List<String> names = option == null
                ? List.of(System.getenv().getOrDefault(VARIABLE, "").split(",", -1))
                : option.getValue();
        return names == null ? List.of() : names.stream().map(String::strip).toList();
    }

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
