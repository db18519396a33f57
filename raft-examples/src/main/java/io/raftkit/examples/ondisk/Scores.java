package io.raftkit.examples.ondisk;

import io.raftkit.model.Bytes;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.NavigableMap;
import org.mapdb.Serializer;

/** The scores of players, in MapDB. The command {@code ada 7} adds 7 points, the query {@code ada} returns them. */
public final class Scores extends MapDbStateMachine {
    private NavigableMap<String, Long> scores;

    /** Opens the scores in a directory, which is created if necessary. */
    public Scores(Path directory) {
        super(MapDbState.open(directory));
        scores = state().map("scores", Serializer.STRING, Serializer.LONG);
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        String[] words = command.toUtf8().split(" ", 2);
        long points;
        try {
            points = Long.parseLong(words.length == 2 ? words[1] : "");
        } catch (NumberFormatException e) {
            return Bytes.utf8("expected a name and a number"); // an exception would stop all nodes
        }
        return Bytes.utf8(String.valueOf(scores.merge(words[0], points, Long::sum)));
    }

    @Override
    public Bytes query(Bytes query) {
        return Bytes.utf8(String.valueOf(scores.getOrDefault(query.toUtf8(), 0L)));
    }

    @Override
    public void restore(InputStream source) throws IOException {
        super.restore(source);
        scores = state().map("scores", Serializer.STRING, Serializer.LONG);
    }
}
