package io.raftkit.system.stores;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.files.DurableFileVolume;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;
import org.slf4j.LoggerFactory;

/** A log that cannot open its next segment waits as on a full disk, but does not claim that the disk is full. */
@Tag("full")
class TooManyOpenFilesIT {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftkit");
    private final @Nullable Level level = logger.getLevel();
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };
    private boolean hasDescriptors = true;

    private final class Volumes extends VolumeFactory {
        @Override
        public Volume makeVolume(String file, boolean readOnly, long wait, int shift, long size, boolean isFixed) {
            if (!hasDescriptors) {
                throw new UncheckedIOException(new FileSystemException(file, null, "Too many open files"));
            }
            return new DurableFileVolume(Path.of(file), readOnly);
        }

        @Override
        public boolean exists(@Nullable String file) {
            return file != null && Files.exists(Path.of(file));
        }

        @Override
        public boolean handlesReadonly() {
            return true;
        }
    }

    @BeforeEach
    void listen() {
        appender.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(appender);
        logger.setLevel(level);
    }

    @Test
    void theLogNamesTheCauseAndTheNodeGoesOnAfterwards(@TempDir Path directory) {
        MapDbOptions options = MapDbOptions.defaults().withSegmentBytes(4 << 10).withVolumes(new Volumes());
        try (VirtualCluster cluster = new VirtualCluster()) {
            RaftNode node = cluster.start(
                    "n1",
                    builder -> builder.members(List.of(VirtualCluster.endpoint("n1")))
                            .stateMachine(new Counter())
                            .log(MapDbLogStore.open(directory, options)));
            cluster.await(() -> node.status().isLeader());

            hasDescriptors = false;
            for (int i = 0; i < 100 && node.health().cause() != NodeHealth.Cause.LOG_DISK_FULL; i++) {
                var _ = node.propose(Bytes.wrap(new byte[200]));
                cluster.pass(VirtualCluster.HEARTBEAT);
            }

            assertThat(node.health().reason()).contains("or cannot create a file");
            assertThat(lines).anyMatch(line -> line.matches(".*the log cannot grow: .*Too many open files.*"));
            assertThat(lines).filteredOn(line -> line.contains("full")).allMatch(line -> line.contains("is full, or"));

            hasDescriptors = true;
            cluster.await(() -> node.health().cause() != NodeHealth.Cause.LOG_DISK_FULL);
            cluster.get(node.propose(Bytes.utf8("1")));
        }
    }
}
