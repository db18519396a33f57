package io.raftkit.system.stored;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** A log whose recovery has removed a corrupt second entry. Only the file {@code dropped-write} still tells of that. */
final class DroppedWriteSample implements Sample {
    private static final MapDbOptions OPTIONS = MapDbOptions.defaults().withSegmentBytes(16 * 1024);

    private final VirtualLoop loop = new VirtualLoop();

    @Override
    public void write(Path directory) throws IOException {
        Path intact = directory.resolve("intact");
        Path corrupt = directory.resolve("corrupt");
        try (LogStore log = MapDbLogStore.open(intact, OPTIONS)) {
            log.recover(context(DiskListener.NONE));
            append(log, 1, "first");
            append(log, 2, "second");
            Nodes.copy(intact, corrupt, "**"); // as after a crash
        }
        Path segment = Nodes.files(corrupt, "**.seg").getLast();
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("second", "secone"), ISO_8859_1);
        try (LogStore log = MapDbLogStore.open(corrupt, OPTIONS)) {
            log.recover(context(DiskListener.NONE));
        }
        assertThat(corrupt.resolve("dropped-write")).exists();
    }

    @Override
    public void check(Path directory) {
        AtomicBoolean isReported = new AtomicBoolean();
        DiskListener listener = new DiskListener() {
            @Override
            public void droppedCorruptWrite(Runnable repaired) {
                isReported.set(true);
            }
        };
        try (LogStore log = MapDbLogStore.open(directory.resolve("corrupt"), OPTIONS)) {
            assertThat(log.recover(context(listener)).lastIndex()).isEqualTo(1);
            assertThat(isReported).isTrue();
            append(log, 2, "again");
        }
    }

    private LogStore.Context context(DiskListener listener) {
        return new LogStore.Context(GroupId.DEFAULT, NodeId.of("n1"), loop, listener);
    }

    private void append(LogStore log, long index, String command) {
        LogEntry entry = LogEntry.of(new LogId(1, index), EntryType.COMMAND, index, Bytes.utf8(command));
        var durable = log.write(LogWrite.append(List.of(entry)));
        loop.pass(Duration.ofMillis(1));
        assertThat(durable).isCompleted();
    }
}
