package io.raftkit.bench.peers;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Writes keys and values to RocksDB, in batches and without its write-ahead log: the Raft log has the commands. */
final class JRaftRocksDbStateMachine extends StateMachineAdapter {
    private final RocksDB database;
    private final WriteOptions options;

    JRaftRocksDbStateMachine(Path directory) {
        try {
            database = RocksDB.open(directory.toString());
        } catch (RocksDBException e) {
            throw new IllegalStateException("cannot open RocksDB in " + directory, e);
        }
        options = new WriteOptions().setDisableWAL(true);
    }

    @Override
    public void onApply(Iterator entries) {
        List<Closure> waiting = new ArrayList<>();
        try (WriteBatch batch = new WriteBatch()) {
            for (; entries.hasNext(); entries.next()) {
                ByteBuffer command = entries.getData().duplicate();
                byte[] key = new byte[Long.BYTES];
                byte[] value = new byte[command.remaining() - key.length];
                command.get(key).get(value);
                batch.put(key, value);
                if (entries.done() != null) {
                    waiting.add(entries.done());
                }
            }
            database.write(options, batch);
        } catch (RocksDBException e) {
            throw new IllegalStateException("cannot write to RocksDB", e);
        }
        waiting.forEach(done -> done.run(Status.OK()));
    }

    @Override
    public void onShutdown() {
        database.close();
        options.close();
    }
}
