package io.raftkit.codec;

import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;

/** The response to {@link Hello}. */
public sealed interface HelloResponse {
    /**
     * The connection is accepted.
     *
     * @param version the protocol version that both servers use on this connection
     * @param group the responding server's group
     * @param cluster the responding server's cluster; {@link ClusterId#NONE} before it is bootstrapped
     * @param from the responding server
     * @param incarnation the responding server's incarnation
     */
    record Welcome(int version, GroupId group, ClusterId cluster, NodeId from, Incarnation incarnation)
            implements HelloResponse {
        public Welcome {
            if (version < 1) {
                throw new IllegalArgumentException("invalid protocol version " + version);
            }
        }
    }

    /**
     * The connection is refused and will be closed.
     *
     * @param reason one line for the log, without control characters; 1 to 512 characters
     */
    record Refused(String reason) implements HelloResponse {
        /** Shortens the reason and replaces control characters, because it may come from an untrusted peer. */
        public Refused {
            if (reason.isBlank()) {
                throw new IllegalArgumentException("a refusal must give a reason");
            }
            reason = Printable.of(reason);
        }
    }
}
