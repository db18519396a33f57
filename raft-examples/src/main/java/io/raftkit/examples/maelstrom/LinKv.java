package io.raftkit.examples.maelstrom;

import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.ReplicatedKeyValues;
import io.raftkit.model.Bytes;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The requests of Maelstrom's {@code lin-kv} workload. Keys and values are any JSON; the order of members in an object
 * and white space make no difference.
 */
final class LinKv {
    /** Sorts the members of objects, so that equal values have equal bytes. */
    private static final ObjectMapper CANONICAL = JsonMapper.builder()
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build();

    private final ReplicatedKeyValues store;

    LinKv(ReplicatedKeyValues store) {
        this.store = store;
    }

    /** Completes with the body of the answer, or fails with an exception for {@link RpcError#of}. */
    CompletableFuture<ObjectNode> answer(ObjectNode request) {
        try {
            return switch (request.path("type").asString("")) {
                case "read" -> read(key(request));
                case "write" ->
                    store.set(key(request), bytes(request, "value")).thenApply(done -> JsonMessage.body("write_ok"));
                case "cas" -> compareAndSet(request);
                default ->
                    throw new RpcError(
                            RpcError.NOT_SUPPORTED, "expected init, read, write or cas, not " + request.path("type"));
            };
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<ObjectNode> read(String key) {
        return store.get(key).thenApply(value -> {
            Bytes present = value.orElseThrow(LinKv::missing);
            ObjectNode body = JsonMessage.body("read_ok");
            body.set("value", parse(present));
            return body;
        });
    }

    private CompletableFuture<ObjectNode> compareAndSet(ObjectNode request) {
        boolean orAbsent = request.path("create_if_not_exists").asBoolean(false);
        return store.compareAndSet(key(request), bytes(request, "from"), bytes(request, "to"), orAbsent)
                .thenApply(found -> {
                    if (found == Commands.Found.OTHER_VALUE) {
                        throw new RpcError(RpcError.PRECONDITION_FAILED, "the value is not " + request.path("from"));
                    }
                    if (found == Commands.Found.ABSENT && !orAbsent) {
                        throw missing();
                    }
                    return JsonMessage.body("cas_ok");
                });
    }

    private static RpcError missing() {
        return new RpcError(RpcError.KEY_DOES_NOT_EXIST, "there is no such key");
    }

    private static String key(ObjectNode request) {
        return bytes(request, "key").toUtf8();
    }

    private static Bytes bytes(ObjectNode request, String member) {
        JsonNode value = request.get(member);
        if (value == null) {
            throw new RpcError(RpcError.MALFORMED_REQUEST, "there is no \"" + member + "\" in the request");
        }
        return Bytes.utf8(CANONICAL.writeValueAsString(CANONICAL.treeToValue(value, Object.class)));
    }

    private static JsonNode parse(Bytes value) {
        return CANONICAL.readTree(value.toUtf8());
    }
}
