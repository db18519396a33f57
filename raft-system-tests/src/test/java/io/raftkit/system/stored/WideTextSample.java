package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mapdb.Serializer.STRING_ASCII;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Texts of {@code STRING_ASCII} with characters above U+00FF, which MapDB's own format cannot store. */
final class WideTextSample implements Sample {
    private static final List<String> TEXTS = List.of("plain", "\u00ff", "\u0100", "5 \u20ac", "\ud83d\ude00");

    @Override
    public void write(Path directory) {
        try (Texts texts = new Texts(directory.resolve("state"));
                RaftNode node = Nodes.start(directory, texts)) {
            TEXTS.forEach(text -> node.propose(Bytes.utf8(text)).join());
            node.snapshot().join();
        }
    }

    @Override
    public void check(Path directory) {
        try (Texts texts = new Texts(directory.resolve("state"));
                RaftNode node = Nodes.start(directory, texts)) {
            for (String text : TEXTS) {
                assertThat(node.propose(Bytes.utf8(text)).join().toUtf8()).isEqualTo(text + " " + text);
            }
        }
    }

    /** Stores each command as a key and its value, and returns the previous values. */
    private static final class Texts extends MapDbStateMachine {
        Texts(Path directory) {
            super(MapDbState.open(directory));
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            Map<String, String> sorted = state().map("sorted", STRING_ASCII, STRING_ASCII);
            Map<String, String> hashed = state().hashMap("hashed", STRING_ASCII, STRING_ASCII);
            String text = command.toUtf8();
            return Bytes.utf8(sorted.put(text, text) + " " + hashed.put(text, text));
        }

        @Override
        public Bytes query(Bytes query) {
            return query;
        }
    }
}
