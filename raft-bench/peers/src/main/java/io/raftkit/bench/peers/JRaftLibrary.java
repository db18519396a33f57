package io.raftkit.bench.peers;

import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ApplyTaskMode;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.bench.compare.Host;
import io.raftkit.bench.compare.Member;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.ReadLevel;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** SOFAJRaft, with Bolt as transport and the log in RocksDB. */
public class JRaftLibrary implements RaftLibrary {
    private static final String GROUP = "bench";
    private static final int TUNED_BATCH = 256;
    private static final int TUNED_APPEND_BUFFER = 1 << 20;
    private static final int GROUP_WRITE_BUFFER = 8 << 20;
    private static final int GROUP_DISRUPTOR_SLOTS = 2048;
    private static final int GROUP_RPC_THREADS = 6;

    /**
     * The election and RPC timeout if a host has several groups. With the default of 1 s, the messages of 100 busy
     * groups on two cores time out.
     */
    private static final int GROUP_TIMEOUT_MILLIS = 10_000;

    private final boolean tuned;
    private boolean hasSmallWriteBuffers;

    /** Creates the library with settings for throughput. */
    public JRaftLibrary() {
        this(true);
    }

    private JRaftLibrary(boolean tuned) {
        this.tuned = tuned;
    }

    /** SOFAJRaft with its default settings. */
    public static final class WithDefaults extends JRaftLibrary {
        /** Creates the library with its default settings. */
        public WithDefaults() {
            super(false);
        }
    }

    /** SOFAJRaft with the state in RocksDB. For writes only. */
    public static final class WithRocksDb extends JRaftLibrary {
        /** Creates the library with settings for throughput. */
        public WithRocksDb() {}

        @Override
        public String name() {
            return "jraft-rocksdb";
        }

        @Override
        String changedSettings() {
            return super.changedSettings()
                    + "; state in RocksDB without write-ahead log, flushed when a memtable is full";
        }

        @Override
        public Set<ReadLevel> reads() {
            return Set.of();
        }

        @Override
        StateMachine stateMachine(MemberConfig config, KeyValueMap map) {
            return new JRaftRocksDbStateMachine(config.directory().resolve("state"));
        }
    }

    @Override
    public String name() {
        return tuned ? "jraft" : "jraft-defaults";
    }

    @Override
    public Settings settings() {
        return new Settings(
                "SOFAJRaft 1.4.1, Bolt 1.6.12, RocksDB 8.8.1",
                "RocksDBLogStorage with sync: fdatasync of RocksDB's write-ahead log for each batch",
                "Bolt over TCP, Netty 4.2 epoll",
                "neither entries nor messages (default); RocksDB checks its write-ahead log",
                changedSettings());
    }

    String changedSettings() {
        return tuned
                ? "applyBatch 256 (32), maxAppendBufferSize 1 MiB (256 KiB), no statistics, no snapshots"
                : "defaults, except no snapshots";
    }

    @Override
    public Set<ReadLevel> reads() {
        return Set.of(ReadLevel.LINEARIZABLE, ReadLevel.LEASE);
    }

    @Override
    public List<String> jvmOptions() {
        return List.of(
                "-Dsofa.middleware.log.disable=true", // otherwise, Bolt writes log files into the home directory
                "-Djraft.closure.threadpool.size.max=4096"); // the default of 100 rejects tasks of many groups
    }

    /**
     * Puts SOFAJRaft's own version of RocksDB first on the class path. The jar's manifest names a newer version, which
     * RaftKit's RocksDB state needs.
     */
    @Override
    public List<String> classPath() {
        try {
            URI jar = JRaftLibrary.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI();
            Path rocksDb = Path.of(jar).resolveSibling("lib/rocksdbjni-of-jraft.jar");
            if (!Files.isRegularFile(rocksDb)) {
                throw new IllegalStateException(rocksDb + " is missing: build the peers' jar with mvn package");
            }
            return List.of(rocksDb.toString());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("cannot find the peers' jar", e);
        }
    }

    @Override
    public Member start(MemberConfig config) {
        KeyValueMap map = new KeyValueMap();
        NodeOptions options = nodeOptions(config, config.directory());
        options.setFsm(stateMachine(config, map));
        RaftGroupService service = new RaftGroupService(GROUP, self(config), options, rpcServer(config));
        return new JRaftMember(service, service.start(), map);
    }

    @Override
    public boolean hasGroups() {
        return getClass() == JRaftLibrary.class;
    }

    /**
     * Shares the port, the timers and the pool for requests among the groups. Each group has its own RocksDB,
     * disruptors and pool for responses. With several groups, these are smaller than by default, so that hundreds of
     * groups fit into a JVM.
     */
    @Override
    public Host startHost(MemberConfig config, int count) {
        if (count > 1 && !hasSmallWriteBuffers) { // a setting of the whole JVM, which can be made once
            hasSmallWriteBuffers = true;
            StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
                    RocksDBLogStorage.class,
                    StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions()
                            .setWriteBufferSize(GROUP_WRITE_BUFFER));
        }
        RpcServer server = rpcServer(config);
        server.init(null);
        List<Member> members = new CopyOnWriteArrayList<>();
        return new Host() {
            @Override
            public Member start(String group) throws IOException {
                KeyValueMap map = new KeyValueMap();
                Path directory = Files.createDirectories(config.directory().resolve(group));
                NodeOptions options = shared(nodeOptions(config, directory), count);
                options.setFsm(new JRaftStateMachine(map));
                RaftGroupService service = new RaftGroupService(group, self(config), options, server, true);
                Member member = new JRaftMember(service, service.start(false), map);
                members.add(member);
                return member;
            }

            @Override
            public void close() {
                members.forEach(Member::close);
                server.shutdown();
            }
        };
    }

    private static NodeOptions shared(NodeOptions options, int groups) {
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.setSharedTimerPool(true);
        if (groups > 1) {
            options.getRaftOptions().setDisruptorBufferSize(GROUP_DISRUPTOR_SLOTS);
            options.setApplyTaskMode(ApplyTaskMode.Blocking);
            options.setRpcProcessorThreadPoolSize(GROUP_RPC_THREADS);
            options.setElectionTimeoutMs(GROUP_TIMEOUT_MILLIS);
            options.setRpcDefaultTimeout(GROUP_TIMEOUT_MILLIS);
        }
        return options;
    }

    private static PeerId self(MemberConfig config) {
        return new PeerId(config.host(), config.ports().get(config.self()));
    }

    private static RpcServer rpcServer(MemberConfig config) {
        return RaftRpcServerFactory.createRaftRpcServer(new Endpoint(config.host(), config.port()));
    }

    private NodeOptions nodeOptions(MemberConfig config, Path directory) {
        NodeOptions options = new NodeOptions();
        options.setInitialConf(new Configuration(config.ports().stream()
                .map(port -> new PeerId(config.host(), port))
                .toList()));
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        options.setRaftOptions(raftOptions(config.reads()));
        return options;
    }

    StateMachine stateMachine(MemberConfig config, KeyValueMap map) {
        return new JRaftStateMachine(map);
    }

    private RaftOptions raftOptions(ReadLevel reads) {
        RaftOptions options = new RaftOptions();
        if (tuned) {
            options.setApplyBatch(TUNED_BATCH);
            options.setMaxAppendBufferSize(TUNED_APPEND_BUFFER);
            options.setOpenStatistics(false);
        }
        options.setReadOnlyOptions(
                reads == ReadLevel.LEASE ? ReadOnlyOption.ReadOnlyLeaseBased : ReadOnlyOption.ReadOnlySafe);
        return options;
    }
}
