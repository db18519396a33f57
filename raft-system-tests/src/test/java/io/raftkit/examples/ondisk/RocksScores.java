package io.raftkit.examples.ondisk;

import io.raftkit.model.Bytes;
import io.raftkit.storage.rocksdb.ColumnFamily;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.storage.rocksdb.RocksDbStateMachine;
import java.nio.file.Path;

/** {@link Scores} in RocksDB. The scores are spread over two column families, which must stay in step. */
public final class RocksScores extends RocksDbStateMachine {
    public RocksScores(Path directory) {
        super(RocksDbState.open(directory));
    }

    private ColumnFamily familyOf(String player) {
        return state().family(player.charAt(0) % 2 == 0 ? "even" : "odd");
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        String[] words = command.toUtf8().split(" ", -1);
        Bytes player = Bytes.utf8(words[0]);
        Bytes score = Bytes.utf8(String.valueOf(Long.parseLong(query(player).toUtf8()) + Long.parseLong(words[1])));
        familyOf(words[0]).put(player, score);
        return score;
    }

    @Override
    public Bytes query(Bytes player) {
        return familyOf(player.toUtf8()).get(player).orElse(Bytes.utf8("0"));
    }
}
