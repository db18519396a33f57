package io.raftkit.bench.compare;

import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.compare.Parser.Names;
import io.raftkit.bench.compare.process.JvmLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Options of the commands that start clusters of libraries. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ClusterOptions {
    @Option(
            names = "--contenders",
            paramLabel = "NAMES",
            defaultValue = "raftkit",
            description = "Libraries, separated by commas: raftkit, raftkit-nonblocking, raftkit-no-snapshots,"
                    + " raftkit-session, raftkit-client, raftkit-disk; whole servers: raftkit-server (bytes),"
                    + " raftkit-json, raftkit-protobuf; only with --clients: etcd, echo.")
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

    @Option(
            names = "--dir",
            defaultValue = ScratchDirectory.PARENT,
            description = "Data of the nodes; not on tmpfs, where a sync costs nothing.")
    Path dir;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap of each JVM.")
    String heap = "2g";

    @Option(names = "--jvm-options", paramLabel = "OPTIONS", description = "Further options of each JVM.")
    String jvmOptions = "";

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
        List<String> jvm = new ArrayList<>(List.of("-Xms" + heap, "-Xmx" + heap, "-XX:+UseG1GC"));
        Arrays.stream(jvmOptions.split("\\s+", -1))
                .filter(option -> !option.isEmpty())
                .forEach(jvm::add);
        return new JvmLauncher(Files.createDirectories(dir), jvm);
    }
}
