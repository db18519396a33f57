package io.raftkit.storage.mapdb;

import io.raftkit.model.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.mapdb.Atomic;
import org.mapdb.Serializer;

/**
 * Counts how often each word came, and keeps the last text that began with it. The command {@code a x} sets a's text to
 * x, {@code a} alone forgets it. The query {@code a} gives count and text, the empty one everything in order.
 */
final class Words extends MapDbStateMachine {
    private static final int MOST_BYTES = 6000;

    private SortedStateMap<String, String> texts;
    private Map<String, Long> counts;
    private Atomic.Long total;

    Words(MapDbState state) {
        super(state);
        openCollections();
    }

    static Bytes anyCommand(RandomGenerator random) {
        String word = "word" + random.nextInt(30);
        String text =
                String.valueOf(random.nextInt(10)).repeat(random.nextInt(random.nextInt(5) == 0 ? MOST_BYTES : 80));
        return Bytes.utf8(random.nextInt(4) == 0 ? word : word + " " + text);
    }

    static Bytes anyQuery(RandomGenerator random) {
        return random.nextInt(8) == 0 ? Bytes.EMPTY : Bytes.utf8("word" + random.nextInt(30));
    }

    private void openCollections() {
        texts = state().map("texts", Serializer.STRING, Serializer.STRING);
        counts = state().hashMap("counts", Serializer.STRING, Serializer.LONG);
        total = state().db().atomicLong("total").createOrOpen();
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        String[] parts = command.toUtf8().split(" ", 2);
        counts.merge(parts[0], 1L, Long::sum);
        total.incrementAndGet();
        String before = parts.length == 1 ? texts.remove(parts[0]) : texts.put(parts[0], parts[1]);
        return Bytes.utf8(String.valueOf(before));
    }

    @Override
    public Bytes query(Bytes query) {
        return query.isEmpty()
                ? Bytes.utf8(total.get() + " "
                        + texts.entrySet().stream().map(String::valueOf).toList())
                : Bytes.utf8(counts.get(query.toUtf8()) + " " + texts.get(query.toUtf8()));
    }

    @Override
    public void restore(InputStream source) throws IOException {
        super.restore(source);
        openCollections();
    }
}
