package io.raftkit.client.port;

import io.raftkit.RaftNode;
import io.raftkit.client.ClientPort;
import io.raftkit.client.protocol.ClientHandshake.Refusal;
import io.raftkit.client.protocol.MemberPorts;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.RiskSource;
import io.raftkit.transport.netty.HostPort;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a {@link ClientPort} serves: a standalone node, or the groups of a host. Thread-safe. */
public interface PortTarget extends AutoCloseable {
    NodeId id();

    /** The node of a group. A standalone node serves the group {@code default}. */
    Optional<RaftNode> node(String group);

    /** Why clients should not ask this server for the group; empty if they may. */
    Optional<Refusal> refusal(String group);

    /** Makes the port known to the other servers. {@code own} may have a wildcard as its host. */
    void advertise(HostPort own);

    /**
     * Refreshes this server's list of the other servers' client ports, and returns false if the node is not started
     * yet.
     */
    boolean refresh();

    /**
     * The members of a node's group, with their client ports; null if the node is not a member, because its view is
     * then stale.
     */
    @Nullable
    MemberPorts directory(RaftNode node);

    void addRiskSource(RiskSource source);

    void removeRiskSource(RiskSource source);

    @Override
    default void close() {}

    /** A standalone node. It accepts clients even when unhealthy, and reports the problem in each failed request. */
    final class Standalone implements PortTarget {
        private final RaftNode node;
        private @Nullable Advertisement advertisement;
        private volatile @Nullable MemberPorts directory;

        public Standalone(RaftNode node) {
            this.node = node;
        }

        @Override
        public NodeId id() {
            return node.id();
        }

        @Override
        public Optional<RaftNode> node(String group) {
            return Optional.of(node);
        }

        @Override
        public Optional<Refusal> refusal(String group) {
            return Optional.empty();
        }

        @Override
        public synchronized void advertise(HostPort own) {
            advertisement = new Advertisement(node, own);
        }

        @Override
        public void addRiskSource(RiskSource source) {
            node.addRiskSource(source);
        }

        @Override
        public void removeRiskSource(RiskSource source) {
            node.removeRiskSource(source);
        }

        @Override
        public synchronized boolean refresh() {
            NodeStatus status;
            try {
                status = node.status();
            } catch (IllegalStateException e) {
                return false;
            }
            directory = advertisement == null ? null : advertisement.refresh(status);
            return true;
        }

        @Override
        public @Nullable MemberPorts directory(RaftNode asked) {
            return directory;
        }
    }
}
