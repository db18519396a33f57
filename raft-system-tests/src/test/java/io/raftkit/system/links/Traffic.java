package io.raftkit.system.links;

import io.raftkit.codec.MessageCodec;
import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import io.raftkit.model.SnapshotChunk;
import io.raftkit.spi.Envelope;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Counts the bytes of all messages, and the useful ones: the first copy of each entry, command and snapshot piece. */
final class Traffic {
    private final Set<List<Object>> seen = new HashSet<>();
    private long carried;
    private long useful;

    void count(NodeId to, Envelope envelope) {
        carried += MessageCodec.encode(envelope).sizeBytes();
        if (envelope.message() instanceof Message.AppendEntries request) {
            request.entries().forEach(entry -> count(entry.sizeBytes(), to, envelope.group(), entry.id()));
        } else if (envelope.message() instanceof Message.ForwardProposals forwarded) {
            forwarded.proposals().forEach(each -> count(each.command().length(), envelope.group(), each.id()));
        } else if (envelope.message() instanceof Message.SnapshotPiece piece) {
            SnapshotChunk chunk = piece.chunk();
            count(chunk.data().length(), to, envelope.group(), chunk.offset(), chunk.end());
        }
    }

    private void count(int bytes, Object... identity) {
        if (seen.add(List.of(identity))) {
            useful += bytes;
        }
    }

    double carriedPerUsefulByte() {
        return (double) carried / useful;
    }
}
