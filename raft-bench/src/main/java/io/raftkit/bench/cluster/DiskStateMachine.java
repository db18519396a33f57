package io.raftkit.bench.cluster;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.mapdb.Serializer;

/** A state machine for the commands and queries of {@link KeyValueStateMachine}, with the map on disk. */
public final class DiskStateMachine extends MapDbStateMachine {
    private Map<Long, byte[]> values;

    public DiskStateMachine(Path directory) {
        super(MapDbState.open(directory));
        values = state().hashMap("values", Serializer.LONG, Serializer.BYTE_ARRAY);
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        ByteBuffer source = command.asByteBuffer();
        long key = source.getLong();
        byte[] value = new byte[source.remaining()];
        source.get(value);
        values.put(key, value);
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Bytes query) {
        byte[] value = values.get(query.longAt(0));
        return value == null ? Bytes.EMPTY : Bytes.wrap(value);
    }

    @Override
    public void restore(InputStream source) throws IOException {
        super.restore(source);
        values = state().hashMap("values", Serializer.LONG, Serializer.BYTE_ARRAY);
    }
}
