package io.raftkit.runtime.session;

import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.checksum.InitialStateDigest;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.UUID;

/**
 * Identifies the node that has committed the state of a {@code DurableStateMachine} to disk.
 *
 * @param incarnation the incarnation of the node's log
 * @param initialStateDigest the digest of the node's state before entry 1; empty if that is unknown
 */
public record StateOwner(GroupId group, NodeId node, Incarnation incarnation, Bytes initialStateDigest) {
    public StateOwner(GroupId group, NodeId node, Incarnation incarnation) {
        this(group, node, incarnation, Bytes.EMPTY);
    }

    StateOwner with(InitialStateDigest first) {
        return new StateOwner(group, node, incarnation, first.digest());
    }

    void writeTo(DataOutput target) throws IOException {
        target.writeUTF(group.value());
        target.writeUTF(node.value());
        target.writeLong(incarnation.value().getMostSignificantBits());
        target.writeLong(incarnation.value().getLeastSignificantBits());
        target.writeByte(initialStateDigest.length());
        target.write(initialStateDigest.toByteArray());
    }

    static StateOwner readFrom(DataInputStream source) throws IOException {
        return new StateOwner(
                GroupId.of(source.readUTF()),
                NodeId.of(source.readUTF()),
                new Incarnation(new UUID(source.readLong(), source.readLong())),
                Bytes.wrap(source.readNBytes(Math.max(0, source.read())))); // 0.3.0 wrote no digest
    }
}
