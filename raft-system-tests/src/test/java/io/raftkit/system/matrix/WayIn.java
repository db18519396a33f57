package io.raftkit.system.matrix;

import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.client.ClientPort;
import io.raftkit.client.RaftClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The dimension of ways in which requests reach the cluster. */
enum WayIn {
    /** {@code RaftNode.propose}, without a session. It cannot name a state machine, and reaches the first. */
    NODE(false),
    SESSION(true),
    CLIENT(true) {
        @Override
        void use(List<RaftNode> nodes, Consumer<RaftAccess> work) {
            List<ClientPort> ports = new ArrayList<>();
            try {
                List<String> servers = new ArrayList<>();
                for (RaftNode node : nodes) {
                    ClientPort port = ClientPort.open(node, "127.0.0.1:0");
                    ports.add(port);
                    servers.add(node.id() + "=127.0.0.1:" + port.port());
                }
                try (RaftClient client = RaftClient.connect(servers.toArray(String[]::new))) {
                    work.accept(client);
                }
            } finally {
                ports.forEach(ClientPort::close);
            }
        }
    };

    final boolean hasSession;

    WayIn(boolean hasSession) {
        this.hasSession = hasSession;
    }

    /** Runs {@code work} with access to the cluster; by default through its newest member, whatever its role. */
    void use(List<RaftNode> nodes, Consumer<RaftAccess> work) {
        work.accept(nodes.get(nodes.size() - 1));
    }
}
