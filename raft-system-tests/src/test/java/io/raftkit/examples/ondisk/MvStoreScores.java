package io.raftkit.examples.ondisk;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.DurableStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

/** {@link Scores} in a store of your own: H2's MVStore. */
final class MvStoreScores implements DurableStateMachine, DurableStateMachine.AnyThread, AutoCloseable {
    private static final int MOST_UNSAVED_BYTES = 32 << 20;

    private final MVStore store;
    private final MVMap<String, Long> scores;
    private final MVMap<String, byte[]> node;

    MvStoreScores(Path directory) throws IOException {
        this(directory, Path::toString);
    }

    /** @param names the names of files for H2 */
    MvStoreScores(Path directory, Function<Path, String> names) throws IOException {
        Path file = directory.resolve("scores");
        if (!Files.exists(file)) {
            create(file, names);
        }
        store = open(names.apply(file));
        scores = store.openMap("scores");
        node = store.openMap("node");
        if (node.containsKey("restoring")) {
            scores.clear(); // a crash has interrupted restore()
        }
    }

    /** MVStore does not open a file whose creation was interrupted, and does not sync the directory. */
    private static void create(Path file, Function<Path, String> names) throws IOException {
        Path fresh = file.resolveSibling("scores.new");
        Files.deleteIfExists(fresh);
        try (MVStore empty = open(names.apply(fresh))) {
            empty.commit();
            empty.sync();
        }
        DurableFiles.rename(fresh, file);
    }

    /** Without both settings, MVStore commits by itself, and saves commands with an older position. */
    private static MVStore open(String name) {
        return new MVStore.Builder()
                .fileName(name)
                .autoCommitDisabled()
                .autoCommitBufferSize(0)
                .open();
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        String text = command.toUtf8();
        int space = text.indexOf(' ');
        long points = Long.parseLong(text.substring(space + 1));
        return Bytes.utf8(String.valueOf(scores.merge(text.substring(0, space), points, Long::sum)));
    }

    @Override
    public Bytes query(Bytes query) {
        return Bytes.utf8(String.valueOf(scores.getOrDefault(query.toUtf8(), 0L)));
    }

    @Override
    public Bytes position() {
        byte[] stored = node.get("position");
        return stored == null ? Bytes.EMPTY : Bytes.wrap(stored);
    }

    @Override
    public Commit commit(Bytes position) {
        node.remove("restoring");
        node.put("position", position.toByteArray());
        store.commit();
        return store::sync;
    }

    @Override
    public boolean isCommitDue() {
        return store.getUnsavedMemory() > MOST_UNSAVED_BYTES;
    }

    @Override
    public long sizeBytes() {
        return store.getFileStore().size();
    }

    @Override
    public Capture capture() {
        MVStore.TxCounter use = store.registerVersionUsage(); // keeps the pages of this version
        MVMap<String, Long> captured = scores.openVersion(store.getCurrentVersion());
        return new Capture() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                DataOutputStream out = new DataOutputStream(target);
                out.writeLong(captured.sizeAsLong());
                for (Map.Entry<String, Long> each : captured.entrySet()) {
                    out.writeUTF(each.getKey());
                    out.writeLong(each.getValue());
                }
                out.flush();
            }

            @Override
            public void close() {
                store.deregisterVersionUsage(use);
            }
        };
    }

    @Override
    public void restore(InputStream source) throws IOException {
        DataInputStream in = new DataInputStream(source);
        node.remove("position");
        node.put("restoring", new byte[0]);
        scores.clear();
        for (long left = in.readLong(); left > 0; left--) {
            scores.put(in.readUTF(), in.readLong());
            if (isCommitDue()) { // the state may be larger than the heap
                store.commit();
                store.sync();
            }
        }
    }

    /** Does not save what was applied since the last commit, as {@code close()} of the store would. */
    @Override
    public void close() {
        store.closeImmediately();
    }
}
