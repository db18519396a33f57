package io.raftkit.client.protocol;

import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * The members of a cluster and their client ports, as a server knows them. In its frame, each member has a line: {@code
 * id=address}, or only the id.
 *
 * @param configurationIndex the log index of the configuration that lists the members
 * @param members their ids
 * @param addresses the client addresses of the members, as far as they are known
 */
public record MemberPorts(long configurationIndex, List<NodeId> members, List<Endpoint> addresses) {
    public Frame encode() {
        StringBuilder lines = new StringBuilder();
        for (NodeId id : members) {
            lines.append(addresses.stream()
                            .filter(each -> each.id().equals(id))
                            .map(Endpoint::toString)
                            .findFirst()
                            .orElse(id.value()))
                    .append('\n');
        }
        return new Frame(Kind.SERVERS, 0, configurationIndex, "", Bytes.utf8(lines.toString()));
    }

    /**
     * Reads the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if an id or address is invalid
     */
    public static MemberPorts decode(Frame frame) {
        List<NodeId> members = new ArrayList<>();
        List<Endpoint> addresses = new ArrayList<>();
        for (String line : frame.body().toUtf8().lines().toList()) {
            if (line.contains("=")) {
                Endpoint member = Endpoint.parse(line);
                members.add(member.id());
                addresses.add(member);
            } else {
                members.add(NodeId.of(line));
            }
        }
        return new MemberPorts(frame.value(), members, addresses);
    }
}
