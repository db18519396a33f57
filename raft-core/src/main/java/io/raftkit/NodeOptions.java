package io.raftkit;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The settings of a node that {@link RaftModule} provides. Every setting of {@link RaftNodeBuilder} is made by
 * {@link #with}:
 *
 * <pre>{@code
 * NodeOptions.of("n1", "n1=host1:7000", "n2=host2:7000", "n3=host3:7000")
 *         .with(node -> node.applicationVersion(2).nonBlocking());
 * }</pre>
 *
 * @param id the id of the node, which must be one of the members
 * @param members all members of the cluster
 * @param config limits and timeouts
 * @param settings configures the builder last, so it overrides the other options and the Dagger bindings
 */
public record NodeOptions(NodeId id, List<Endpoint> members, RaftConfig config, Consumer<RaftNodeBuilder> settings) {
    /** Options without further settings. */
    public NodeOptions(NodeId id, List<Endpoint> members, RaftConfig config) {
        this(id, members, config, node -> {});
    }

    /** Options with the default limits and timeouts; members as {@code id=address}. */
    public static NodeOptions of(String id, String... members) {
        return new NodeOptions(NodeId.of(id), parse(members), RaftConfig.DEFAULTS);
    }

    /**
     * Options for a node that {@linkplain RaftNodeBuilder#join joins} an existing cluster.
     *
     * @param self this node, as {@code id=address}
     * @param known members of that cluster, as {@code id=address}. Without any, the node only waits until
     *     an administrator adds it by {@code changeMembership}
     */
    public static NodeOptions join(String self, String... known) {
        Endpoint own = Endpoint.parse(self);
        List<Endpoint> others = parse(known);
        List<Endpoint> all = Stream.concat(Stream.of(own), others.stream()).toList();
        return new NodeOptions(
                own.id(), all, RaftConfig.DEFAULTS, node -> node.join(own, others.toArray(Endpoint[]::new)));
    }

    /** Returns these options with additional settings, which are applied after the existing settings. */
    public NodeOptions with(Consumer<RaftNodeBuilder> more) {
        return new NodeOptions(id, members, config, settings.andThen(more));
    }

    private static List<Endpoint> parse(String... endpoints) {
        return Stream.of(endpoints).map(Endpoint::parse).toList();
    }
}
