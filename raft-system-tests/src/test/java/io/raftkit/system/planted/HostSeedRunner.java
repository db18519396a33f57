package io.raftkit.system.planted;

import io.raftkit.spi.SharedLog;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import io.raftkit.storage.mapdb.files.DurableFileVolume;
import io.raftkit.system.swarm.Coverage;
import io.raftkit.system.swarm.FeatureKind;
import io.raftkit.system.swarm.Swarm;
import io.raftkit.testkit.simulation.HostSimulation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;

/** Runs the hosts of a seed, with the classes of its own class loader. */
public final class HostSeedRunner implements LongConsumer {
    static final int SEGMENT_BYTES = 4096;

    /** Three segments, and the files that identify the log. */
    private static final long SPARE_BYTES = 3 * SEGMENT_BYTES + 1024;

    private final LongFunction<HostSimulation> simulation;

    /** The hosts use the shipped shared log, and no features. */
    public HostSeedRunner() {
        simulation = seed -> HostSimulation.of(seed).log(HostSeedRunner::open, SPARE_BYTES);
    }

    /** The hosts use the simulated log, and exactly these constants of {@link FeatureKind}. */
    public HostSeedRunner(List<String> features) {
        Set<FeatureKind> kinds =
                EnumSet.copyOf(features.stream().map(FeatureKind::valueOf).toList());
        simulation = seed -> Swarm.ofHosts(seed, kinds, new Coverage());
    }

    @Override
    public void accept(long seed) {
        var _ = simulation.apply(seed).run();
    }

    private static SharedLog open(Path directory) {
        return MapDbSharedLog.open(directory, options(directory));
    }

    /** Small segments, on the file system of {@code directory}. */
    static MapDbOptions options(Path directory) {
        VolumeFactory volumes = new VolumeFactory() {
            @Override
            public Volume makeVolume(
                    String file, boolean readOnly, long lockWait, int sliceShift, long size, boolean isFixed) {
                return new DurableFileVolume(directory.resolve(file), readOnly);
            }

            @Override
            public boolean exists(@Nullable String file) {
                return file != null && Files.exists(directory.resolve(file));
            }

            @Override
            public boolean handlesReadonly() {
                return true;
            }
        };
        return MapDbOptions.defaults().withSegmentBytes(SEGMENT_BYTES).withVolumes(volumes);
    }
}
