package io.raftkit.system.planted;

import io.raftkit.spi.SharedLog;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import io.raftkit.storage.mapdb.files.DurableFileVolume;
import io.raftkit.testkit.simulation.HostSimulation;
import io.raftkit.testkit.simulation.HostSimulationReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;

/** Runs the hosts of a seed on the shipped shared log, with the classes of its own class loader. */
public final class HostSeedRunner implements LongConsumer {
    static final int SEGMENT_BYTES = 4096;

    /** Three segments, and the files that identify the log. */
    private static final long SPARE_BYTES = 3 * SEGMENT_BYTES + 1024;

    @Override
    public void accept(long seed) {
        HostSimulationReport unused =
                HostSimulation.of(seed).log(HostSeedRunner::open, SPARE_BYTES).run();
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
