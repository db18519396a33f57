package io.raftkit.system.structure;

import java.util.Map;
import java.util.Set;

/** What is API, and which internal types may cross the boundary of a layer or a module. */
public final class Boundaries {
    /** Programs use the public types of these packages, so those stay compatible. All other packages are internal. */
    static final Set<String> API_PACKAGES = Set.of(
            "io.raftkit",
            "io.raftkit.client",
            "io.raftkit.codec",
            "io.raftkit.coordination",
            "io.raftkit.coordination.spring",
            "io.raftkit.error",
            "io.raftkit.memory",
            "io.raftkit.metrics",
            "io.raftkit.model",
            "io.raftkit.recovery",
            "io.raftkit.server",
            "io.raftkit.server.http",
            "io.raftkit.snapshot",
            "io.raftkit.spi",
            "io.raftkit.storage.mapdb",
            "io.raftkit.storage.rocksdb",
            "io.raftkit.testkit.cluster",
            "io.raftkit.testkit.contract",
            "io.raftkit.testkit.files",
            "io.raftkit.testkit.history",
            "io.raftkit.testkit.simulation",
            "io.raftkit.testkit.upgrade",
            "io.raftkit.transport.netty",
            "io.raftkit.typed");

    /** Types that programs use although their package is internal. */
    static final Set<String> API_TYPES = Set.of(
            "io.raftkit.consensus.HostMessage",
            "io.raftkit.consensus.Message",
            "io.raftkit.consensus.QuietMessage",
            "io.raftkit.runtime.ThreadEventLoops",
            "io.raftkit.transport.netty.tls.ConnectionSecurity");

    /** Internal types in released signatures of the API, which stay. */
    static final Set<String> RELEASED_LEAKS =
            Set.of("io.raftkit.testkit.files.CrashFileSystem shows io.raftkit.testkit.files.CrashProvider");

    /**
     * Two types of {@code spi} have their inside in store, against the order of the layers. A host shares its syncs.
     * {@code StateCommitter} also reads a constant of {@code DiskSpace}, which the compiler inlines.
     */
    static final Set<String> USES_OF_STORE = Set.of(
            "io.raftkit.host.FirstMemberFiles uses io.raftkit.store.SharedSync",
            "io.raftkit.spi.BlockingLogStore uses io.raftkit.store.DiskWorker",
            "io.raftkit.spi.BlockingLogStore uses io.raftkit.store.GuardedLog",
            "io.raftkit.spi.BlockingLogStore uses io.raftkit.store.WriteQueue",
            "io.raftkit.spi.SnapshotStore uses io.raftkit.store.NonResumablePartial",
            "io.raftkit.spi.SnapshotStore uses io.raftkit.store.VerifiedState");

    /**
     * All internal types of other modules that a module uses, below the root package; {@code *} is a package. Adapters
     * name libraries whose version does not fit. The client shares frames and security with the transport, and its port
     * checks session requests. Server and command line share backups and the data directory. Benchmarks
     * step the algorithm without a node. The starter leaves a bean alone that another node has. Locks ask
     * whether there is a leader, and maps have their values checked for renamed fields. The transport compares cluster
     * ids as the node does.
     */
    static final Map<String, Set<String>> SHARED = Map.ofEntries(
            Map.entry(
                    "raft-transport-netty",
                    Set.of("deployment.Lineage", "libraries.DirectMemory", "libraries.Library", "phrases.*")),
            Map.entry(
                    "raft-coordination",
                    Set.of(
                            "phrases.*",
                            "session.EventDispatcher",
                            "session.LeaderAwareLink",
                            "session.SessionRequest",
                            "session.Subscription",
                            "shapes.StoredScope")),
            Map.entry(
                    "raft-storage-mapdb",
                    Set.of(
                            "damage.*",
                            "libraries.*",
                            "phrases.*",
                            "shapes.WriteGuard",
                            "store.IdleMark",
                            "store.SharedDisk",
                            "store.SharedStore")),
            Map.entry("raft-storage-rocksdb", Set.of("damage.*", "libraries.*", "phrases.*", "shapes.WriteGuard")),
            Map.entry("raft-metrics", Set.of("phrases.Causes")),
            Map.entry(
                    "raft-snapshot",
                    Set.of("backup.*", "damage.*", "libraries.*", "phrases.Log", "typed.state.MapKind")),
            Map.entry(
                    "raft-client",
                    Set.of(
                            "backup.*",
                            "deployment.*",
                            "phrases.*",
                            "libraries.DirectMemory",
                            "machines.EventFilter",
                            "session.Bottleneck",
                            "runtime.Entrance",
                            "runtime.request.IndexedAnswer",
                            "runtime.request.NodeSessionLink",
                            "session.ExplainedLink",
                            "session.LeaderAwareLink",
                            "session.SessionOpenLimiter",
                            "session.SessionRequest",
                            "transport.netty.wire.*",
                            "transport.netty.tls.PlainText",
                            "transport.netty.tls.TlsSecurity")),
            Map.entry(
                    "raft-server",
                    Set.of(
                            "damage.*",
                            "deployment.*",
                            "phrases.*",
                            "runtime.startup.*",
                            "libraries.DirectMemory",
                            "runtime.Entrance",
                            "runtime.request.CancellationScope",
                            "runtime.session.ImportedState",
                            "rehearsal.Rehearsal",
                            "client.access.*",
                            "client.admin.*",
                            "client.backup.*",
                            "client.jobs.*",
                            "client.verdict.*",
                            "transport.netty.tls.HttpsTrust",
                            "transport.netty.tls.TlsSecurity",
                            "transport.netty.wire.NettyLibrary",
                            "transport.netty.wire.Sockets")),
            Map.entry(
                    "raft-cli",
                    Set.of(
                            "backup.*",
                            "client.admin.*",
                            "client.jobs.*",
                            "client.verdict.*",
                            "damage.*",
                            "deployment.*",
                            "phrases.*",
                            "runtime.startup.*",
                            "session.SessionRequest",
                            "storage.mapdb.shared.SharedSurvey",
                            "transport.netty.tls.Pem",
                            "transport.netty.wire.CertificateNames",
                            "server.setup.*",
                            "transport.netty.tls.HttpsTrust")),
            Map.entry("raft-spring-boot-starter", Set.of("phrases.*", "runtime.state.UsedStateMachines")),
            Map.entry(
                    "raft-examples",
                    Set.of(
                            "cli.Main",
                            "cli.backup.RocksDbStates",
                            "cli.cluster.BenchCommand",
                            "cli.terminal.DurationConverter",
                            "cli.terminal.NewPathConverter",
                            "phrases.Quoting",
                            "server.settings.Settings",
                            "server.setup.BadInputException",
                            "server.setup.ConflictingSettingsException",
                            "server.setup.ServerDirectory",
                            "server.ui.LiveCluster",
                            "server.ui.LiveServer")),
            Map.entry(
                    "raft-testkit",
                    Set.of(
                            "phrases.Causes",
                            "runtime.SkippingLoops",
                            "runtime.request.LendingLoop",
                            "runtime.TypedCommand",
                            "consensus.CommandStamp",
                            "session.LostResults",
                            "session.SessionRequest",
                            "typed.state.StateType")),
            Map.entry(
                    "raft-bench",
                    Set.of(
                            "consensus.Effect",
                            "consensus.Input",
                            "consensus.RaftCore",
                            "consensus.RecoveredState",
                            "damage.FileTree",
                            "server.setup.DurationFlag")));

    /** Users implement it to benchmark their adapters. It is no part of a library, or of the joined Javadoc. */
    private static final String ADAPTER_FACTORY = "io.raftkit.bench.AdapterFactory";

    private Boundaries() {}

    /** Whether the type with this binary name is API, provided that it is public. */
    public static boolean isApi(String name) {
        String outermost = name.replaceFirst("\\$.*", "");
        return API_PACKAGES.contains(outermost.replaceFirst("\\.[^.]*$", ""))
                || API_TYPES.contains(outermost)
                || outermost.equals(ADAPTER_FACTORY);
    }
}
