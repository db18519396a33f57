package io.raftkit.server.routes;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.server.setup.Json;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Members of a cluster as JSON. */
public final class MembersDocument {
    private static final Set<String> FIELDS = new TreeSet<>(List.of("id", "addr", "suffrage"));
    private static final String FORM = "expected {\"id\": 4, \"addr\": \"host:port\"}";
    private static final String DEFAULT_SUFFRAGE = "learner";

    private MembersDocument() {}

    /** The members that the node knows, with the index of their configuration entry. */
    public static byte[] of(NodeStatus status) {
        Configuration configuration = status.configuration();
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        NodeId leader = status.leader();
        document.put("leader", leader == null ? null : ClusterNode.json(leader));
        document.put("configurationIndex", status.configurationIndex());
        document.put("members", members(configuration.members()));
        if (configuration.isJoint()) {
            document.put("replacing", members(configuration.outgoing()));
        }
        return Json.write(document);
    }

    /** The JSON answer to a membership change: the index of the entry with the new configuration. */
    static byte[] changed(long configurationIndex) {
        return Json.write(Map.of("configurationIndex", configurationIndex));
    }

    public static List<Map<String, Object>> members(List<Member> members) {
        return members.stream().map(MembersDocument::member).toList();
    }

    private static Map<String, Object> member(Member member) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("id", ClusterNode.json(member.id()));
        document.put("addr", member.address());
        document.put("suffrage", member.suffrage().name().toLowerCase(Locale.ROOT));
        return document;
    }

    /**
     * Reads a member to add. Its default suffrage is learner, which becomes a voter once it has caught up.
     *
     * @throws IllegalArgumentException if the body is malformed; the message shows the expected form
     */
    public static Member parse(Bytes body) {
        Map<String, @Nullable Object> document = read(body);
        document.keySet().forEach(name -> {
            if (!FIELDS.contains(name)) {
                throw new IllegalArgumentException("unknown field \"" + name + "\": expected " + FIELDS);
            }
        });
        NodeId id = NodeId.of(field(document, "id"));
        HostPort address = Addresses.parse(field(document, "addr"));
        Object suffrage = Objects.requireNonNullElse(document.get("suffrage"), DEFAULT_SUFFRAGE);
        return Member.joining(new Endpoint(id, address.toString()), suffrage(suffrage.toString()));
    }

    private static Map<String, @Nullable Object> read(Bytes body) {
        try {
            return Json.readObject(body.toByteArray())
                    .orElseThrow(() -> new IllegalArgumentException("the body is not a JSON object: " + FORM));
        } catch (IOException e) {
            throw new IllegalArgumentException("the body is not valid JSON: " + FORM, e);
        }
    }

    private static String field(Map<String, @Nullable Object> document, String name) {
        Object value = document.get(name);
        if (value == null) {
            throw new IllegalArgumentException("\"" + name + "\" is missing: " + FORM);
        }
        boolean isWholeNumber = value instanceof Integer number && number >= 0;
        if (!(value instanceof String) && !isWholeNumber) {
            throw new IllegalArgumentException("\"" + name + "\" cannot be " + Json.text(value) + ": " + FORM);
        }
        return value.toString();
    }

    private static Suffrage suffrage(String name) {
        return switch (name) {
            case "voter" -> Suffrage.VOTER;
            case "learner" -> Suffrage.LEARNER;
            case "observer" -> Suffrage.OBSERVER;
            default ->
                throw new IllegalArgumentException(
                        "\"suffrage\" must be learner, voter or observer, not \"" + name + "\"");
        };
    }
}
