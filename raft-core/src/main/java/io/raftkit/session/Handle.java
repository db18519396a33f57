package io.raftkit.session;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Everything that is needed to resolve a command's outcome, even in another process. Encoded as the id of the cluster
 * (16 bytes) and the requests, each prefixed with its length.
 *
 * @param requests those of all commands from the first undecided one up to this one, because a session applies them in
 *     their order; for a {@code PreparedCommand}, only its own
 */
record Handle(ClusterId cluster, List<SessionRequest> requests) {
    private static final int CLUSTER_BYTES = 2 * Long.BYTES;

    long session() {
        SessionRequest first = requests.get(0);
        return first instanceof SessionRequest.Apply apply ? apply.session() : ((SessionRequest.Skip) first).session();
    }

    Bytes encode() {
        List<Bytes> encoded = requests.stream().map(SessionRequest::encode).toList();
        ByteBuffer handle = ByteBuffer.allocate(CLUSTER_BYTES
                + encoded.stream()
                        .mapToInt(each -> Integer.BYTES + each.length())
                        .sum());
        handle.putLong(cluster.value().getMostSignificantBits())
                .putLong(cluster.value().getLeastSignificantBits());
        encoded.forEach(each -> each.writeTo(handle.putInt(each.length())));
        return Bytes.wrap(handle.array());
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not a handle. */
    static Handle decode(Bytes handle) {
        List<SessionRequest> requests = new ArrayList<>();
        try {
            for (int at = CLUSTER_BYTES; at < handle.length(); ) {
                int length = handle.intAt(at);
                SessionRequest request = SessionRequest.decode(handle.slice(at + Integer.BYTES, length));
                if (!(request instanceof SessionRequest.Apply || request instanceof SessionRequest.Skip)) {
                    throw new IllegalArgumentException("not the handle of a command");
                }
                requests.add(request);
                at += Integer.BYTES + length;
            }
        } catch (IndexOutOfBoundsException | BufferUnderflowException e) {
            throw new IllegalArgumentException("not the handle of a command", e);
        }
        if (requests.isEmpty()) {
            throw new IllegalArgumentException(
                    "not the handle of a command: it has only " + handle.length() + " bytes");
        }
        return new Handle(new ClusterId(new UUID(handle.longAt(0), handle.longAt(Long.BYTES))), requests);
    }
}
