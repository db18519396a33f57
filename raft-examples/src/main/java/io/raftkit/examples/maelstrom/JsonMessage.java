package io.raftkit.examples.maelstrom;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * One message in Maelstrom's envelope: {@code {"src": "c1", "dest": "n1", "body": {"type": "read", ..}}}.
 *
 * @param src the sender
 * @param dest the receiver
 * @param body an object with a {@code type}
 */
record JsonMessage(String src, String dest, ObjectNode body) {
    static final ObjectMapper JSON = new ObjectMapper();

    /** Parses a line; empty if it is not such a message. */
    static Optional<JsonMessage> parse(byte[] text) {
        try {
            JsonNode line = JSON.readTree(text);
            return line.path("body") instanceof ObjectNode body
                    ? Optional.of(new JsonMessage(
                            line.path("src").asString(""), line.path("dest").asString(""), body))
                    : Optional.empty();
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }

    static ObjectNode body(String type) {
        return JSON.createObjectNode().put("type", type);
    }

    String type() {
        return body.path("type").asString("");
    }

    /** The encoded message with a line feed. */
    byte[] toBytes() {
        ObjectNode line = JSON.createObjectNode().put("src", src).put("dest", dest);
        line.set("body", body);
        return (JSON.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
