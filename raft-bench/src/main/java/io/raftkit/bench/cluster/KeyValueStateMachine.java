package io.raftkit.bench.cluster;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/** {@link KeyValueMap} as a state machine of RaftKit. */
public final class KeyValueStateMachine implements StateMachine {
    private final KeyValueMap map = new KeyValueMap();

    /** The state, for a state machine with other commands and the same snapshots. */
    public KeyValueMap map() {
        return map;
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        map.apply(command.asByteBuffer());
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Bytes query) {
        byte[] value = map.get(query.longAt(0));
        return value == null ? Bytes.EMPTY : Bytes.wrap(value);
    }

    @Override
    public Capture capture() {
        Map<Long, byte[]> captured = new HashMap<>(map.values());
        return target -> {
            DataOutputStream out = new DataOutputStream(target);
            out.writeInt(captured.size());
            for (Map.Entry<Long, byte[]> entry : captured.entrySet()) {
                out.writeLong(entry.getKey());
                out.writeInt(entry.getValue().length);
                out.write(entry.getValue());
            }
            out.flush();
        };
    }

    @Override
    public void restore(InputStream source) throws IOException {
        DataInputStream in = new DataInputStream(source);
        map.values().clear();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            long key = in.readLong();
            map.values().put(key, in.readNBytes(in.readInt()));
        }
    }
}
