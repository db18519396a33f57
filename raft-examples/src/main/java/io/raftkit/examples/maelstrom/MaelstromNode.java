package io.raftkit.examples.maelstrom;

import io.raftkit.RaftNode;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.ReplicatedKeyValues;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A node of a Maelstrom test. The request {@code init} names the node and its cluster, and starts the Raft node. */
final class MaelstromNode implements AutoCloseable {
    private final @Nullable Path data;
    private final Duration requestLimit;

    /** Completed after the constructor, because requests may arrive before {@link JsonLines#start} returns. */
    private final CompletableFuture<JsonLines> lines = new CompletableFuture<>();

    private @Nullable RaftNode node;
    private volatile @Nullable LinKv store;
    private boolean closed;

    private MaelstromNode(@Nullable Path data, Duration requestLimit) {
        this.data = data;
        this.requestLimit = requestLimit;
    }

    /**
     * Starts to answer requests.
     *
     * @param data the parent of the nodes' data directories, each named by its node; null to keep data in memory
     * @param requestLimit after which a request is answered with an error
     */
    static MaelstromNode start(InputStream in, OutputStream out, @Nullable Path data, Duration requestLimit) {
        MaelstromNode node = new MaelstromNode(data, requestLimit);
        node.lines.complete(JsonLines.start(in, out, node::take));
        return node;
    }

    /** Returns when the input or output stream has ended. */
    void awaitEnd() {
        lines.join().ended().join();
    }

    /** Handles a client's request, on the thread that reads the input. */
    private void take(JsonMessage request) {
        if (request.body().path("msg_id").isMissingNode() || request.type().equals(StdioTransport.TYPE)) {
            // Do not answer a reply, or a Raft message that arrived before the transport started.
            return;
        }
        var _ = answer(request).whenComplete((body, failure) -> reply(request, body, failure));
    }

    private CompletableFuture<ObjectNode> answer(JsonMessage request) {
        try {
            if (request.type().equals("init")) {
                return CompletableFuture.completedFuture(init(request.body()));
            }
            LinKv service = store;
            if (service == null) {
                throw new RpcError(RpcError.TEMPORARILY_UNAVAILABLE, "the node has not received init yet");
            }
            return service.answer(request.body());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void reply(JsonMessage request, @Nullable ObjectNode body, @Nullable Throwable failure) {
        ObjectNode answer =
                body != null ? body : error(RpcError.of(failure == null ? new IllegalStateException() : failure));
        answer.set("in_reply_to", request.body().get("msg_id"));
        // The answer is dropped if the output queue is full; clients treat it as lost by the network.
        lines.join().offer(new JsonMessage(/* src= */ request.dest(), /* dest= */ request.src(), answer));
    }

    private static ObjectNode error(RpcError problem) {
        return JsonMessage.body("error").put("code", problem.code()).put("text", String.valueOf(problem.getMessage()));
    }

    private synchronized ObjectNode init(ObjectNode body) {
        if (node != null || closed) {
            throw new RpcError(RpcError.MALFORMED_REQUEST, "this node was initialized before");
        }
        NodeId self = NodeId.of(body.path("node_id").asString(""));
        List<Endpoint> members = new ArrayList<>();
        for (JsonNode id : body.path("node_ids")) {
            members.add(new Endpoint(NodeId.of(id.asString("")), "stdio:" + id.asString("")));
        }
        RaftNode created = RaftNode.builder()
                .autoInit()
                .id(self)
                .members(members)
                .stateMachine(new KeyValueStore())
                .log(log(self))
                .snapshots(snapshots(self))
                .transport(new StdioTransport(lines.join()))
                .build();
        node = created.start();
        store = new LinKv(new ReplicatedKeyValues(created, requestLimit));
        return JsonMessage.body("init_ok");
    }

    private LogStore log(NodeId self) {
        return data == null
                ? new MemoryLogStore()
                : MapDbLogStore.open(data.resolve(self.value()).resolve("log"));
    }

    private SnapshotStore snapshots(NodeId self) {
        return data == null
                ? new MemorySnapshotStore()
                : FileSnapshotStore.open(data.resolve(self.value()).resolve("snapshots"));
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (node != null) {
            node.close();
        }
        lines.join().close();
    }
}
