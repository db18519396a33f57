package io.raftkit.examples.shards;

import io.raftkit.RaftHost;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.model.Endpoint;
import io.raftkit.server.RaftServer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** The servers of a sharded store. Each shard is a group with a {@link KeyValueStore} on three of the hosts. */
public final class Shards {
    /** Fixed for the life of the data, because it decides the shard of each key. Hosts can be added: shards move. */
    public static final int COUNT = 20;

    private static final int REPLICAS = 3;

    private Shards() {}

    /** The shard of a key. {@link String#hashCode} is the same in every JVM. */
    public static String of(String key) {
        return name(Math.floorMod(key.hashCode(), COUNT));
    }

    private static String name(int shard) {
        return "shard-" + shard;
    }

    /** Starts a host (a server that runs many Raft groups), and with it the shards that it has stored. */
    public static RaftServer startHost(Endpoint self, String clients, String http, Path directory) {
        return RaftServer.builder()
                .id(self.id().value())
                .address(self.address())
                .directory(directory)
                .groups(shard -> shard.stateMachine(new KeyValueStore()))
                .clients(clients)
                .http(http)
                .start();
    }

    /** Creates the shards of a host. Call it once on each initial host, not at later starts: shards may move. */
    public static void create(RaftHost host, List<Endpoint> hosts) {
        for (int shard = 0; shard < COUNT; shard++) {
            List<Endpoint> members = IntStream.range(shard, shard + REPLICAS)
                    .mapToObj(place -> hosts.get(place % hosts.size()))
                    .toList();
            if (members.contains(host.endpoint())) {
                host.group(name(shard)).members(members).start();
            }
        }
    }
}
