package io.raftkit.bench.compare;

import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.compare.Parser.Names;
import io.raftkit.bench.compare.process.JvmLauncher;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of the commands that start clusters of libraries. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ClusterOptions {
    @Option(
            names = "--contenders",
            paramLabel = "NAMES",
            defaultValue = "raftkit",
            description = "Libraries, separated by commas: raftkit, raftkit-nonblocking, raftkit-no-snapshots,"
                    + " raftkit-on-caller, raftkit-session, raftkit-client, raftkit-disk; whole servers:"
                    + " raftkit-server (bytes), raftkit-json, raftkit-protobuf; the tutorial's bank: raftkit-bank,"
                    + " raftkit-bank-shared, raftkit-bank-parallel; only with --clients: raftkit-example,"
                    + " etcd, echo."
                    + " NAME@JAR takes RaftKit from the raft-bench.jar of another build.")
    Names contenders;

    @Option(
            names = "--log",
            paramLabel = "NAMES",
            defaultValue = "",
            description = "Log stores to measure too: memory, or classes of AdapterFactory.")
    Names log;

    @Option(
            names = "--snapshots",
            paramLabel = "NAMES",
            defaultValue = "",
            description = "Snapshot stores: memory, or classes of AdapterFactory.")
    Names snapshots;

    @Option(
            names = "--transport",
            paramLabel = "NAMES",
            defaultValue = "",
            description = "Transports: netty, or classes of AdapterFactory.")
    Names transport;

    @Option(
            names = "--state",
            paramLabel = "NAMES",
            defaultValue = "",
            description = "State machines: mapdb, counter, or classes of AdapterFactory.")
    Names state;

    @Mixin
    JvmOptions jvms;

    List<RaftLibrary> libraries() {
        Map<AdapterKind, List<String>> adapters = new TreeMap<>(Map.of(
                AdapterKind.LOG,
                log.all(),
                AdapterKind.SNAPSHOTS,
                snapshots.all(),
                AdapterKind.TRANSPORT,
                transport.all(),
                AdapterKind.STATE,
                state.all()));
        adapters.values().removeIf(List::isEmpty);
        List<String> added = adapters.isEmpty() ? List.of() : RaftKitWithAdapters.combinations(adapters);
        return Stream.concat(contenders.all().stream(), added.stream())
                .distinct()
                .map(RaftLibrary::named)
                .toList();
    }

    JvmLauncher launcher() throws IOException {
        return jvms.launcher();
    }
}
