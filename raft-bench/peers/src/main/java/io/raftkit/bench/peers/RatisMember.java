package io.raftkit.bench.peers;

import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.compare.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/** A server of Ratis. Requests go through a client if there is one, and otherwise directly to the server. */
final class RatisMember implements Member {
    private final RaftServer server;
    private final RaftGroupId group;
    private final @Nullable RaftClient remote;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    RatisMember(RaftServer server, RaftGroupId group, @Nullable RaftClient remote) {
        this.server = server;
        this.group = group;
        this.remote = remote;
    }

    @Override
    public boolean isLeader() {
        try {
            return server.getDivision(group).getInfo().isLeaderReady();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void submit(byte[] command, Completion completion) {
        request(UnsafeByteOperations.unsafeWrap(command), RaftClientRequest.writeRequestType(), completion);
    }

    @Override
    public void read(long key, Completion completion) {
        byte[] query = ByteBuffer.allocate(Long.BYTES).putLong(key).array();
        request(UnsafeByteOperations.unsafeWrap(query), RaftClientRequest.readRequestType(), completion);
    }

    private CompletableFuture<RaftClientReply> send(Message message, RaftClientRequest.Type type) throws IOException {
        if (remote != null) {
            return type.isReadOnly()
                    ? remote.async().sendReadOnly(message)
                    : remote.async().send(message);
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(server.getId())
                .setGroupId(group)
                .setCallId(calls.incrementAndGet())
                .setMessage(message)
                .setType(type)
                .build();
        return server.submitClientRequestAsync(request);
    }

    private void request(ByteString content, RaftClientRequest.Type type, Completion completion) {
        try {
            var _ = send(Message.valueOf(content), type).whenComplete((reply, failure) -> {
                boolean refused = failure == null && !reply.isSuccess();
                completion.done(refused ? new IllegalStateException(reply.toString()) : failure);
            });
        } catch (IOException e) {
            completion.done(e);
        }
    }

    @Override
    public void close() {
        try (server) {
            if (remote != null) {
                remote.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
