package io.raftkit.bench.peers;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import io.raftkit.bench.cluster.KeyValueMap;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * {@link KeyValueMap} as a service of Aeron Cluster. A message consists of a request number and a command. The service
 * applies the command, and answers with the request number.
 */
final class AeronStateMachine implements ClusteredService {
    private static final int INITIAL_BYTES = 512;

    private final KeyValueMap map = new KeyValueMap();
    private final UnsafeBuffer answer = new UnsafeBuffer(new byte[Long.BYTES]);
    private ByteBuffer command = ByteBuffer.allocate(INITIAL_BYTES);
    private IdleStrategy idle = NoOpIdleStrategy.INSTANCE;
    private volatile boolean isLeader;

    boolean isLeader() {
        return isLeader;
    }

    @Override
    public void onStart(Cluster cluster, @Nullable Image snapshot) {
        idle = cluster.idleStrategy();
        onRoleChange(cluster.role());
    }

    @Override
    public void onRoleChange(Cluster.Role role) {
        isLeader = role == Cluster.Role.LEADER;
    }

    @Override
    public void onSessionMessage(
            ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        int size = length - Long.BYTES;
        if (command.capacity() < size) {
            command = ByteBuffer.allocate(size);
        }
        command.clear();
        buffer.getBytes(offset + Long.BYTES, command, size);
        map.apply(command.flip());
        answer.putBytes(0, buffer, offset, Long.BYTES);
        answer(session);
    }

    /** Sends the answer. On a follower, Aeron accepts and discards it. */
    private void answer(ClientSession session) {
        idle.reset();
        long result = session.offer(answer, 0, Long.BYTES);
        while (result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION) {
            idle.idle();
            result = session.offer(answer, 0, Long.BYTES);
        }
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {
        // Sessions have no state.
    }

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {
        // Sessions have no state.
    }

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {
        // There are no timers.
    }

    @Override
    public void onTakeSnapshot(ExclusivePublication target) {
        throw new UnsupportedOperationException("snapshots are off");
    }

    @Override
    public void onTerminate(Cluster cluster) {
        isLeader = false;
    }
}
