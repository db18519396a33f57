package io.raftkit.bench.peers;

import io.raftkit.RaftNode;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftKitLibrary;
import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.RunningServer;
import io.raftkit.client.RaftClient;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.FencedLock;
import io.raftkit.coordination.Held;
import io.raftkit.server.RaftServer;
import java.util.stream.IntStream;

/**
 * Coordination servers with default settings, whose clients all want the same lock. A write acquires the lock and
 * releases it, so the rate of writes is the rate of handovers.
 */
public final class ContendedLock implements RemoteLibrary {
    @Override
    public String name() {
        return "raftkit-lock";
    }

    @Override
    public Settings settings() {
        return new RaftKitLibrary().settings();
    }

    @Override
    public RunningServer serve(MemberConfig config, int clientPort) {
        String[] members = IntStream.range(0, config.ports().size())
                .mapToObj(member -> endpoint(config, member, config.ports().get(member)))
                .toArray(String[]::new);
        return new Server(Coordination.start(RaftServer.builder()
                .autoInit()
                .id(id(config.self()))
                .members(members)
                .listen(config.host() + ":" + config.port())
                .directory(config.directory())
                .clients(config.host() + ":" + clientPort)));
    }

    @Override
    public Requester connect(MemberConfig server, int clientPort) {
        RaftClient client = RaftClient.connect(endpoint(server, server.self(), clientPort));
        Coordination coordination = Coordination.on(client);
        return new Contender(client, coordination, coordination.lock("shared"));
    }

    private static String id(int member) {
        return "n" + (member + 1);
    }

    private static String endpoint(MemberConfig config, int member, int port) {
        return id(member) + "=" + config.host() + ":" + port;
    }

    private record Server(Coordination coordination) implements RunningServer {
        private RaftNode node() {
            return coordination.server().node();
        }

        @Override
        public boolean isLeader() {
            return node().status().isLeader();
        }

        @Override
        public void requireNoFailure() {
            LocalCluster.requireNoFailure(node());
        }

        @Override
        public void close() {
            coordination.close();
        }
    }

    private record Contender(RaftClient client, Coordination coordination, FencedLock lock) implements Requester {
        @Override
        public void submit(byte[] command, Completion completion) {
            var _ = lock.acquireAsync()
                    .thenCompose(Held::release)
                    .whenComplete((released, failure) -> completion.done(failure));
        }

        @Override
        public void read(long key, Completion completion) {
            throw new UnsupportedOperationException("a lock has no reads");
        }

        @Override
        public void close() {
            coordination.close();
            client.close();
        }
    }
}
