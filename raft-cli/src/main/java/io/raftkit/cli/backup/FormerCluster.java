package io.raftkit.cli.backup;

import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options of {@code recover} that say what has become of the former cluster, and the check that it is gone. */
final class FormerCluster {
    private static final int CONNECT_MILLIS = 2_000;

    @Option(
            names = "--copy",
            description = "For a drill: the data is a copy, and its new cluster never stops the live one.")
    private boolean isCopy;

    @Option(
            names = "--lost",
            split = ",",
            paramLabel = "ID",
            description = "Voters whose data is lost although their addresses answer, such as empty hosts.")
    private List<NodeId> lost = List.of();

    boolean isCopy() {
        return isCopy;
    }

    /** Refuses while the voters that answer at their addresses are a majority together with the stopped {@code self}. */
    void requireGone(Configuration former, NodeId self) {
        if (isCopy) {
            return;
        }
        List<Endpoint> answering = former.endpoints().stream()
                .filter(each -> former.isVoter(each.id()) && !each.id().equals(self) && !lost.contains(each.id()))
                .filter(FormerCluster::answers)
                .toList();
        Set<NodeId> available = new HashSet<>(Set.of(self));
        answering.forEach(each -> available.add(each.id()));
        if (!answering.isEmpty() && former.toleratedFailures(available) >= 0) {
            throw new BadInputException("nothing was changed: " + answering + " still answer, so the majority"
                    + " may not be lost, and a recovery would stop them. For a drill, add --copy. If they run without"
                    + " this data, or other programs have their addresses, name them with --lost. Otherwise stop them");
        }
    }

    private static boolean answers(Endpoint voter) {
        try (Socket socket = new Socket()) {
            HostPort address = HostPort.parse(voter.address());
            String host = address.host().isEmpty() ? "127.0.0.1" : address.host();
            socket.connect(new InetSocketAddress(host, address.port()), CONNECT_MILLIS);
            return true;
        } catch (IOException | IllegalArgumentException e) { // also the address of a custom transport
            return false;
        }
    }
}
