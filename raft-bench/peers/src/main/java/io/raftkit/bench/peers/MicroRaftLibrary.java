package io.raftkit.bench.peers;

import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.store.sqlite.RaftSqliteStore;
import io.raftkit.bench.compare.Member;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.ReadLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** MicroRaft with its SQLite store and {@link MicroRaftTransport}, as it has no transport. */
public final class MicroRaftLibrary implements RaftLibrary {
    private static final String GROUP = "bench";
    private static final int MAX_PENDING = 16_384;

    /**
     * Size of the array in which MicroRaft keeps its log. Without snapshots, a run ends with an error when it is full.
     */
    private static final int MAX_COMMANDS = 4_000_000;

    private static final RaftConfig CONFIG = RaftConfig.newBuilder()
            .setMaxPendingLogEntryCount(MAX_PENDING)
            .setCommitCountToTakeSnapshot(MAX_COMMANDS)
            .build();

    @Override
    public String name() {
        return "microraft";
    }

    @Override
    public Settings settings() {
        return new Settings(
                "MicroRaft 0.9, microraft-store-sqlite 0.9",
                "SQLite's write-ahead log, synchronous=EXTRA: one fsync for each batch",
                "part of raft-bench (MicroRaft has none): Netty 4.2 NIO over TCP, hand-written codec",
                "neither entries nor messages; SQLite checks its write-ahead log",
                "maxPendingLogEntryCount 16384 (5000), no snapshot before command 4,000,000 (50,000)");
    }

    @Override
    public Set<ReadLevel> reads() {
        return Set.of(ReadLevel.values());
    }

    @Override
    public List<String> jvmOptions() {
        return List.of("-Dorg.jooq.no-logo=true", "-Dorg.jooq.no-tips=true");
    }

    @Override
    public Member start(MemberConfig config) {
        List<RaftEndpoint> endpoints = new ArrayList<>();
        for (int i = 0; i < config.ports().size(); i++) {
            endpoints.add(new MicroRaftCodec.Peer(i));
        }
        DefaultRaftModelFactory models = new DefaultRaftModelFactory();
        MicroRaftCodec codec = new MicroRaftCodec(GROUP, models);
        MicroRaftTransport transport = new MicroRaftTransport(config, codec);
        RaftNode node = RaftNode.newBuilder()
                .setGroupId(GROUP)
                .setLocalEndpoint(endpoints.get(config.self()))
                .setInitialGroupMembers(endpoints)
                .setConfig(CONFIG)
                .setTransport(transport)
                .setStateMachine(new MicroRaftStateMachine())
                .setStore(RaftSqliteStore.create(
                        config.directory().resolve("log.sqlite").toFile(), models, new MicroRaftSerializers(codec)))
                .setModelFactory(models)
                .build();
        transport.listen(node::handle);
        node.start().join();
        return new MicroRaftMember(node, transport, policy(config.reads()));
    }

    private static QueryPolicy policy(ReadLevel level) {
        return switch (level) {
            case LINEARIZABLE -> QueryPolicy.LINEARIZABLE;
            case LEASE -> QueryPolicy.LEADER_LEASE;
            case LOCAL -> QueryPolicy.EVENTUAL_CONSISTENCY;
        };
    }
}
