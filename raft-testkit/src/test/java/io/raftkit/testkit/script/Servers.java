package io.raftkit.testkit.script;

import io.raftkit.consensus.Quorum;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The servers of a script by name. */
final class Servers {
    private final Map<NodeId, ScriptedServer> all = new TreeMap<>();

    boolean haveStarted() {
        return !all.isEmpty();
    }

    void start(List<ScriptedServer> founded) {
        founded.forEach(server -> all.put(server.id(), server));
        founded.forEach(ScriptedServer::start);
    }

    Collection<ScriptedServer> all() {
        return all.values();
    }

    /**
     * Returns a server.
     *
     * @throws IllegalArgumentException if there is none with this name
     */
    ScriptedServer named(String name) {
        return named(NodeId.of(name));
    }

    ScriptedServer named(NodeId name) {
        ScriptedServer server = all.get(name);
        if (server == null) {
            throw new IllegalArgumentException("there is no server " + name);
        }
        return server;
    }

    /** Returns servers by name; all if {@code names} is empty. */
    Collection<ScriptedServer> named(List<String> names) {
        return names.isEmpty() ? all() : names.stream().map(this::named).toList();
    }

    /** Whether the server exists, and its disk is the one that the configuration names. */
    boolean isNamedBy(Configuration configuration, NodeId id) {
        ScriptedServer server = all.get(id);
        return server != null && configuration.names(id, server.disk().incarnation());
    }

    /** Whether the servers that satisfy the condition, and have their data, are a majority of the configuration. */
    boolean areMajority(Configuration configuration, Predicate<ScriptedServer> condition) {
        return Quorum.of(configuration).holds(id -> isNamedBy(configuration, id) && condition.test(named(id)));
    }

    static List<NodeId> ids(Collection<ScriptedServer> servers) {
        List<NodeId> ids = new ArrayList<>(servers.size());
        servers.forEach(server -> ids.add(server.id()));
        return ids;
    }

    NodeId id(String name) {
        return named(name).id();
    }
}
