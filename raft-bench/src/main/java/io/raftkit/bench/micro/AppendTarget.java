package io.raftkit.bench.micro;

import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;
import org.mapdb.volume.MappedFileVol;

/** A way to write log entries durably. */
interface AppendTarget extends AutoCloseable {
    /** Number of entries that compaction keeps. */
    int KEPT_ENTRIES = 100_000;

    /** Writes and syncs entries before it returns. {@code write} has nothing but entries. */
    void append(LogWrite write) throws Exception;

    @Override
    void close() throws IOException;

    /**
     * Opens a target with this name.
     *
     * @param name {@code file}: a plain file, the baseline; {@code store}: a {@link MapDbLogStore}; {@code mapped}: the
     *     same on memory-mapped volumes; {@code tree}: MapDB's transactional B-tree. These work on the calling
     *     thread. Any other name is that of a log store, see {@link AdapterKind#factory}
     */
    static AppendTarget open(String name, Path directory) throws Exception {
        return switch (name) {
            case "file" -> new PlainFile(directory.resolve("file"));
            case "store" -> new Store(MapDbLogStore.open(directory.resolve("log")), KEPT_ENTRIES, null);
            case "mapped" ->
                new Store(
                        MapDbLogStore.open(
                                directory.resolve("mapped"),
                                MapDbOptions.defaults().withVolumes(MappedFileVol.FACTORY)),
                        KEPT_ENTRIES,
                        null);
            case "tree" -> new BTree(directory.resolve("tree"));
            default ->
                Store.onItsThread(
                        AdapterKind.LOG.factory(name).log(DiskSuite.SELF, Files.createTempDirectory(directory, "log-")),
                        KEPT_ENTRIES);
        };
    }

    /** A preallocated file, synced after each write. At its end, writing continues at its beginning. */
    final class PlainFile implements AppendTarget {
        private static final int BYTES = 256 << 20;

        private final FileChannel channel;
        private ByteBuffer buffer = ByteBuffer.allocateDirect(4 << 20);
        private long at;

        PlainFile(Path file) throws IOException {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            for (long zeros = 0; zeros < BYTES; zeros += buffer.capacity()) {
                write(buffer.clear(), zeros);
            }
            channel.force(true);
        }

        private void write(ByteBuffer source, long offset) throws IOException {
            long position = offset;
            while (source.hasRemaining()) {
                position += channel.write(source, position);
            }
        }

        @Override
        public void append(LogWrite write) throws IOException {
            buffer.clear();
            for (LogEntry entry : write.entries()) {
                if (buffer.remaining() < entry.sizeBytes()) {
                    int capacity = Math.addExact(buffer.capacity(), Math.max(buffer.capacity(), entry.sizeBytes()));
                    buffer = ByteBuffer.allocateDirect(capacity).put(buffer.flip());
                }
                entry.writeTo(buffer);
            }
            int length = buffer.flip().remaining();
            if (at + length > BYTES) {
                at = 0;
            }
            write(buffer, at);
            at += length;
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    /** A log store, which is compacted from time to time. */
    final class Store implements AppendTarget {
        private final LogStore store;
        private final long keptEntries;
        private final @Nullable ThreadEventLoops loops;
        private long compactedTo;

        /** Without {@code loops}, the store works on the calling thread. */
        private Store(LogStore store, long keptEntries, @Nullable ThreadEventLoops loops) {
            this.store = store;
            this.keptEntries = keptEntries;
            this.loops = loops;
            EventLoop disk = loops == null ? new SameThreadEventLoop() : loops.open("disk");
            try {
                store.recover(new LogStore.Context(GroupId.DEFAULT, DiskSuite.SELF, disk));
            } catch (RuntimeException e) {
                close();
                throw e;
            }
        }

        static Store onItsThread(LogStore store, long keptEntries) {
            return new Store(store, keptEntries, new ThreadEventLoops());
        }

        @Override
        public void append(LogWrite write) throws Exception {
            store.write(write).toCompletableFuture().get();
            LogId last = write.entries().getLast().id();
            if ((last.index() - compactedTo) / 2 >= keptEntries) {
                compactedTo = last.index() - keptEntries;
                store.compact(new LogId(last.term(), compactedTo));
            }
        }

        @Override
        public void close() {
            if (loops != null) {
                loops.close();
            }
            store.close();
        }
    }

    /** Runs each task at once on the calling thread. */
    final class SameThreadEventLoop implements EventLoop {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        /**
         * Drops delayed tasks. The store uses them only for background work that the benchmark does not need: looking
         * for space on a full disk, and verifying old segments after it was opened.
         */
        @Override
        public void schedule(long delayNanos, Runnable task) {}

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return System.currentTimeMillis();
        }
    }

    /** Stores encoded entries by index in MapDB's B-tree, with one transaction for each write. */
    final class BTree implements AppendTarget {
        private final DB db;
        private final BTreeMap<Long, byte[]> map;

        BTree(Path file) {
            db = DBMaker.fileDB(file.toFile())
                    .fileChannelEnable()
                    .transactionEnable()
                    .make();
            map = db.treeMap("log", Serializer.LONG, Serializer.BYTE_ARRAY).createOrOpen();
        }

        @Override
        public void append(LogWrite write) {
            for (LogEntry entry : write.entries()) {
                byte[] record = new byte[entry.sizeBytes()];
                entry.writeTo(ByteBuffer.wrap(record));
                map.put(entry.index(), record);
            }
            db.commit();
        }

        @Override
        public void close() {
            db.close();
        }
    }
}
