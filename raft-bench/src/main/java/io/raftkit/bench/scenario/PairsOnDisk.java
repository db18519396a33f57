package io.raftkit.bench.scenario;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ThreadLocalRandom;
import org.mapdb.Serializer;

/** A sorted map on disk whose keys are the numbers from 0 on. A command is a key and a value, a query is a key. */
class PairsOnDisk extends MapDbStateMachine {
    private NavigableMap<Long, byte[]> pairs;

    PairsOnDisk(Path directory) {
        super(MapDbState.open(directory));
        pairs = pairs(state());
    }

    private static NavigableMap<Long, byte[]> pairs(MapDbState state) {
        return state.map("pairs", Serializer.LONG_DELTA, Serializer.BYTE_ARRAY);
    }

    /** Creates a state with random values, one pair after the other, as commands would. */
    static void create(Path directory, long count, int valueBytes) throws IOException {
        try (MapDbState state = MapDbState.open(directory)) {
            NavigableMap<Long, byte[]> pairs = pairs(state);
            for (long key = 0; key < count; key++) {
                pairs.put(key, randomBytes(valueBytes));
                if (state.isCommitDue()) {
                    state.commit(Bytes.EMPTY).finish();
                }
            }
            state.commit(Bytes.EMPTY).finish();
            System.out.printf("created %d pairs, %d MiB%n", count, state.sizeBytes() >> 20);
        }
    }

    /** Creates the same state for each of three nodes that will use {@code directory}. */
    static void createForThree(Path directory, long count, int valueBytes) throws IOException {
        Path first = directory.resolve("n1/state");
        create(first, count, valueBytes);
        for (String node : List.of("n2", "n3")) {
            System.out.println("copying them for " + node);
            copy(first, directory.resolve(node).resolve("state"));
        }
    }

    /** Copies a closed state, and syncs it, so that the disk is idle afterwards. */
    private static void copy(Path source, Path target) throws IOException {
        Files.createDirectories(target);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(source)) {
            for (Path file : files) {
                Path copy = Files.copy(file, target.resolve(file.getFileName()));
                try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                    channel.force(true);
                }
            }
        }
    }

    /** The command that gives a key a random value. */
    static Bytes put(long key, int valueBytes) {
        return Bytes.wrap(ByteBuffer.wrap(randomBytes(Long.BYTES + valueBytes))
                .putLong(key)
                .array());
    }

    /** The query for the value of a key. */
    static Bytes get(long key) {
        return put(key, 0);
    }

    /** The value in a command. */
    static byte[] value(Bytes command) {
        return command.slice(Long.BYTES).toByteArray();
    }

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        ThreadLocalRandom.current().nextBytes(bytes);
        return bytes;
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        pairs.put(command.longAt(0), value(command));
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Bytes query) {
        byte[] value = pairs.get(query.longAt(0));
        return value == null ? Bytes.EMPTY : Bytes.wrap(value);
    }

    @Override
    public void restore(InputStream source) throws IOException {
        super.restore(source);
        pairs = pairs(state());
    }
}
