package io.raftkit.client;

import io.raftkit.RaftNode;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.HostPort;
import java.util.Optional;

/**
 * Only the signatures of a class of 0.3.0; its work is in {@code port.PortTarget}. A member of an interface is public in
 * its class file, so tools that compare jars count it as API, although no program could name or create it.
 */
interface Served extends AutoCloseable {
    @Override
    default void close() {}

    /** Has no instances. */
    @SuppressWarnings("DoNotCallSuggester")
    final class Lone implements Served {
        private Lone() {}

        public NodeId id() {
            throw new AssertionError();
        }

        public Optional<RaftNode> node(String group) {
            throw new AssertionError();
        }

        public Optional<ClientHandshake.Refusal> refusal(String group) {
            throw new AssertionError();
        }

        public void advertise(HostPort own) {
            throw new AssertionError();
        }

        public boolean refresh() {
            throw new AssertionError();
        }

        public Directory directory(RaftNode node) {
            throw new AssertionError();
        }
    }
}

final class Directory {}

final class ClientHandshake {
    record Refusal() {}
}
