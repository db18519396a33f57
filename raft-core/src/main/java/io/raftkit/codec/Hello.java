package io.raftkit.codec;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;

/**
 * The first message on a connection, sent by the server that opened it.
 *
 * @param versions the protocol versions that the sender supports
 * @param group the sender's Raft group
 * @param cluster the sender's cluster; {@link ClusterId#NONE} before it is bootstrapped
 * @param from the sender and the address on which it listens, for receivers that do not know it yet
 * @param to the server that the sender wants to reach
 * @param incarnation the sender's incarnation
 * @param isBulk whether this connection carries pieces of snapshots; a second connection carries all other messages
 * @param clientAddress where the sender serves its own clients; empty if it is not announced
 */
public record Hello(
        Versions versions,
        GroupId group,
        ClusterId cluster,
        Endpoint from,
        NodeId to,
        Incarnation incarnation,
        boolean isBulk,
        String clientAddress) {

    /** A handshake that does not say where the sender serves its own clients. */
    public Hello(
            Versions versions,
            GroupId group,
            ClusterId cluster,
            Endpoint from,
            NodeId to,
            Incarnation incarnation,
            boolean isBulk) {
        this(versions, group, cluster, from, to, incarnation, isBulk, "");
    }

    /** The handshake of a connection for all messages except pieces of snapshots. */
    public Hello(
            Versions versions, GroupId group, ClusterId cluster, Endpoint from, NodeId to, Incarnation incarnation) {
        this(versions, group, cluster, from, to, incarnation, false);
    }

    /** The same handshake for a connection that carries pieces of snapshots. */
    public Hello forBulk() {
        return new Hello(versions, group, cluster, from, to, incarnation, true, clientAddress);
    }

    /** The same handshake of a server that serves its own clients at this address. */
    public Hello withClientAddress(String address) {
        return new Hello(versions, group, cluster, from, to, incarnation, isBulk, address);
    }

    /**
     * A range of protocol versions.
     *
     * @param min the oldest version, at least 1
     * @param max the newest version
     */
    public record Versions(int min, int max) {
        public Versions {
            if (min < 1 || max < min) {
                throw new IllegalArgumentException("invalid range of protocol versions " + min + " to " + max);
            }
        }

        /** Whether the range contains the version. */
        public boolean contains(int version) {
            return min <= version && version <= max;
        }

        /** Whether the ranges have a version in common. */
        public boolean overlaps(Versions other) {
            return min <= other.max && other.min <= max;
        }
    }
}
