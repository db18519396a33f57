package io.raftkit.system.stored;

import io.raftkit.snapshot.SnapshotCompression;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** All samples, and the program that records them. It also runs with the jars of a release on its class path. */
final class Samples {
    private Samples() {}

    /** The samples that a version can write, by the names of their directories. */
    static Map<String, Sample> of(String version) {
        Map<String, Sample> samples = new TreeMap<>();
        samples.put("node", new NodeSample(SnapshotCompression.NONE));
        samples.put("compressed", new NodeSample(SnapshotCompression.ZSTD));
        samples.put("example", new ExampleSample(List.of()));
        if (isAtLeast(version, "0.2.0")) {
            samples.put("typed", new TypedSample());
            samples.put("mapdb", new MapDbSample());
            samples.put("coordination", new CoordinationSample());
            samples.put("example-on-disk", new ExampleSample(List.of("--state=disk")));
        }
        if (isAtLeast(version, "0.3.0")) {
            samples.put("versions", new VersionsSample());
            samples.put("host", new HostSample());
            samples.put("rocksdb", new RocksDbSample());
            samples.put("leases", new LeasesSample());
        }
        if (isAtLeast(version, "0.4.0")) {
            samples.put("declared", new DeclaredSample());
            samples.put("bit-set", new BitSetSample());
            samples.put("confirmed", new ConfirmedSample());
            samples.put("protobuf", new ProtobufSample());
            samples.put("moved", new MovedSample());
            samples.put("outvoted", new OutvotedSample());
            samples.put("backups", new BackupsSample());
            samples.put("all-groups", new AllGroupsSample(false));
            samples.put("placement", new PlacementSample());
            samples.put("lock-timeout", new LockTimeoutSample());
            samples.put("upgrade-test", new UpgradeTestSample());
            samples.put("mapdb-garbage", new MapDbGarbageSample());
            samples.put("state-notes", new StateNotesSample());
        }
        if (isAtLeast(version, "0.4.0") && !isAtLeast(version, "0.11.0")) {
            samples.put("missed", new MissedSample());
        }
        if (isAtLeast(version, "0.5.0")) {
            samples.put("converted", new ConvertedSample());
            samples.put("checkpoint", new CheckpointSample());
        }
        if (isAtLeast(version, "0.6.0")) {
            samples.put("custom-store", new CustomStoreSample(isAtLeast(version, "0.7.0")));
            samples.put("last-event", new LastEventSample());
            samples.put("http-backup", new HttpBackupSample());
            samples.put("silent-host", new AllGroupsSample(true));
            samples.put("accepted", new AcceptedSample());
        }
        if (isAtLeast(version, "0.10.0")) {
            samples.put("restored", new RestoredSample());
            samples.put("disputed", new DisputedSample());
            samples.put("dropped-write", new DroppedWriteSample());
            samples.put("wide-text", new WideTextSample());
        }
        return samples;
    }

    private static boolean isAtLeast(String version, String first) {
        return Version.parse(version.replace("-SNAPSHOT", "")).compareTo(Version.parse(first)) >= 0;
    }

    /** The arguments are the version on the class path, and a directory. */
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        for (Map.Entry<String, Sample> sample : of(arguments[0]).entrySet()) {
            sample.getValue().write(Files.createDirectories(Path.of(arguments[1], sample.getKey())));
        }
        Runtime.getRuntime().halt(0);
    }
}
