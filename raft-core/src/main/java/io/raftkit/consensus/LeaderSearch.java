package io.raftkit.consensus;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import java.util.List;

/**
 * Finds a leader that has joined the cluster while this server was away, if this server has also moved. Neither of the
 * two knows the other's address then. This server asks the members that it knows for their configuration, and contacts
 * the others in it: the connection tells the leader where this server is.
 */
final class LeaderSearch {
    /** Most elections are over by then. */
    private static final int TIMEOUTS_PER_SEARCH = 5;

    private int timeouts;

    /** The index of the newest configuration that a member has reported in this search. */
    private long newestIndex;

    /** Called whenever the server has not heard from a leader for an election timeout. */
    void timedOut(Server server) {
        if (++timeouts % TIMEOUTS_PER_SEARCH == 0 && !server.unrecordedAddress().isEmpty()) {
            newestIndex = 0;
            introduce(server, server.configuration().endpoints());
        }
    }

    /** Contacts the servers in a member's answer that are new to this one. The configuration in force stays. */
    void answered(Server server, Message.IntroduceResponse response) {
        boolean isSearching =
                timeouts >= TIMEOUTS_PER_SEARCH && !server.unrecordedAddress().isEmpty();
        if (!isSearching || !server.configuration().concerns(server.sender()) || response.index() < newestIndex) {
            return;
        }
        newestIndex = response.index();
        List<Endpoint> unknown = response.configuration().endpoints().stream()
                .filter(member -> !server.configuration().concerns(member.id()))
                .toList();
        if (!unknown.isEmpty()) {
            server.outbox.add(new Effect.Discovered(unknown));
            introduce(server, unknown);
        }
    }

    /** Every version answers this with its configuration. It proposes no cluster, so none can begin because of it. */
    private static void introduce(Server server, List<Endpoint> members) {
        Message question = new Message.Introduce(server.incarnation, ClusterId.NONE, 0, 0, List.of());
        members.stream()
                .map(Endpoint::id)
                .filter(id -> !id.equals(server.self))
                .forEach(id -> server.outbox.send(id, question));
    }
}
