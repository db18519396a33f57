package io.raftkit.cli.cluster;

import io.raftkit.client.verdict.NodeViews;
import io.raftkit.client.verdict.ServerView;
import io.raftkit.client.verdict.Verdict;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The members of a cluster, as a server knows them.
 *
 * @param replacing the former voters during a joint configuration; otherwise none
 */
public record Members(@Nullable NodeId leader, long configurationIndex, List<Member> members, List<Member> replacing) {
    static Members of(NodeStatus status) {
        Configuration now = status.configuration();
        return new Members(
                status.leader(),
                status.configurationIndex(),
                now.members(),
                now.isJoint() ? now.outgoing() : List.of());
    }

    /** Reads the answer to {@code GET /members}. */
    static Members parse(JsonNode document) throws IOException {
        try {
            return new Members(
                    document.hasNonNull("leader")
                            ? NodeId.of(document.path("leader").asString(""))
                            : null,
                    document.path("configurationIndex").asLong(0),
                    list(document.path("members")),
                    list(document.path("replacing")));
        } catch (IllegalArgumentException e) {
            throw new IOException("the server's list of members cannot be read: " + e.getMessage(), e);
        }
    }

    private static List<Member> list(JsonNode rows) {
        List<Member> members = new ArrayList<>();
        for (JsonNode row : rows) {
            NodeId id = NodeId.of(row.path("id").asString(""));
            Suffrage suffrage =
                    Suffrage.valueOf(row.path("suffrage").asString("").toUpperCase(Locale.ROOT));
            members.add(Member.joining(new Endpoint(id, row.path("addr").asString("")), suffrage));
        }
        return members;
    }

    Optional<Member> find(NodeId id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    List<NodeId> voters() {
        return members.stream().filter(Member::isVoter).map(Member::id).toList();
    }

    /** These members, if they are committed and not joint. */
    Optional<Members> ifCommitted(long commitIndex) {
        return configurationIndex <= commitIndex && replacing.isEmpty() ? Optional.of(this) : Optional.empty();
    }

    static String suffrage(Member member) {
        return member.suffrage().name().toLowerCase(Locale.ROOT);
    }

    /** The document for {@code --json}, with the ids in the form that {@code ids} gives them. */
    JsonNode json(Function<NodeId, Object> ids) {
        ObjectNode document = Cluster.JSON.createObjectNode();
        document.putPOJO("leader", leader == null ? null : ids.apply(leader));
        document.put("configurationIndex", configurationIndex);
        add(members, document.putArray("members"), ids);
        if (!replacing.isEmpty()) {
            add(replacing, document.putArray("replacing"), ids);
        }
        return document;
    }

    private static void add(List<Member> members, ArrayNode rows, Function<NodeId, Object> ids) {
        members.forEach(member -> rows.addObject()
                .putPOJO("id", ids.apply(member.id()))
                .put("addr", member.address())
                .put("suffrage", suffrage(member)));
    }

    /** The {@link Verdict} on the cluster of these members. */
    Verdict verdict(Map<String, ServerView> servers) {
        NodeViews views = new NodeViews(servers);
        return MixedClusters.among(servers).isPresent()
                ? views.unknown("the servers belong to different clusters")
                : views.verdict(new Configuration(ClusterId.NONE, members, replacing, 0));
    }
}
