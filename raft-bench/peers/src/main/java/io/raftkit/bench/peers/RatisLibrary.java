package io.raftkit.bench.peers;

import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.bench.compare.Member;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.ReadLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;

/** Apache Ratis, with gRPC and its segmented log. */
public class RatisLibrary implements RaftLibrary {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));
    private static final int LIMIT = 65_536;
    private static final int SUBMITTERS = 32;

    /** Apache Ratis with requests through Ratis' asynchronous client, which keeps their order like a session. */
    public static final class WithClient extends RatisLibrary {
        @Override
        public String name() {
            return "ratis-client";
        }

        @Override
        Member member(RaftServer server, RaftGroup group) {
            RaftProperties properties = new RaftProperties();
            RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, LIMIT);
            RaftClient client = RaftClient.newBuilder()
                    .setRaftGroup(group)
                    .setLeaderId(server.getId())
                    .setProperties(properties)
                    .build();
            return new RatisMember(server, GROUP, client);
        }
    }

    @Override
    public String name() {
        return "ratis";
    }

    @Override
    public Settings settings() {
        return new Settings(
                "Apache Ratis 3.3.0",
                "segmented log: FileChannel.force(false) for each batch",
                "gRPC over TCP",
                "CRC32 of each log entry",
                "election timeout 1-2 s (150-300 ms, which causes elections under load), write and queue limits 65536"
                        + " (4096), no log of commit indexes (a second sync for each batch), retry cache 5 s (60 s), no"
                        + " snapshots, 32 client threads (submitting blocks)");
    }

    @Override
    public Set<ReadLevel> reads() {
        return Set.of(ReadLevel.LINEARIZABLE, ReadLevel.LEASE);
    }

    @Override
    public int submitters() {
        return SUBMITTERS;
    }

    @Override
    public Member start(MemberConfig config) throws IOException {
        List<RaftPeer> peers = new ArrayList<>();
        for (int port : config.ports()) {
            peers.add(RaftPeer.newBuilder()
                    .setId("n" + (peers.size() + 1))
                    .setAddress(config.host() + ":" + port)
                    .build());
        }
        RaftPeerId self = peers.get(config.self()).getId();
        KeyValueMap map = new KeyValueMap();
        RaftServer server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setProperties(properties(config))
                .setStateMachine(new RatisStateMachine(map))
                .build();
        server.start();
        return member(server, RaftGroup.valueOf(GROUP, peers));
    }

    Member member(RaftServer server, RaftGroup group) {
        return new RatisMember(server, group.getGroupId(), null);
    }

    private static RaftProperties properties(MemberConfig config) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(config.directory().toFile()));
        GrpcConfigKeys.Server.setPort(properties, config.port());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(2));
        RaftServerConfigKeys.Write.setElementLimit(properties, LIMIT);
        RaftServerConfigKeys.Log.setQueueElementLimit(properties, LIMIT);
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND.multiply(5));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, config.reads() == ReadLevel.LEASE);
        return properties;
    }
}
