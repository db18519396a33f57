package io.raftkit.system.steady;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/**
 * A state of 1 MB: each writer overwrites its slots in a ring. A command returns the number of its writer's commands so
 * far, so a lost or repeated write shows in the next result, even after its slot was overwritten.
 */
final class Slots implements StateMachine {
    static final int WRITERS = 8;

    private static final int SLOTS_PER_WRITER = 1000;
    private static final int SLOT_BYTES = 128;
    private static final int COUNTS_BYTES = WRITERS * Long.BYTES;

    private final ByteBuffer state = ByteBuffer.allocate(COUNTS_BYTES + WRITERS * SLOTS_PER_WRITER * SLOT_BYTES);

    static Bytes command(int writer, long number) {
        return Bytes.wrap(
                ByteBuffer.allocate(SLOT_BYTES).putInt(writer).putLong(number).array());
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        return Bytes.utf8(String.valueOf(write(command)));
    }

    long write(Bytes command) {
        int writer = command.intAt(0);
        long count = count(writer) + 1;
        state.putLong(writer * Long.BYTES, count);
        int slot = writer * SLOTS_PER_WRITER + (int) (count % SLOTS_PER_WRITER);
        command.copyTo(state.array(), COUNTS_BYTES + slot * SLOT_BYTES);
        return count;
    }

    private long count(int writer) {
        return state.getLong(writer * Long.BYTES);
    }

    /** The count of the writer with this number; for an empty query, all counts and a hash of the state. */
    @Override
    public Bytes query(Bytes query) {
        return Bytes.utf8(
                query.isEmpty()
                        ? IntStream.range(0, WRITERS).mapToObj(this::count).toList() + " " + state.hashCode()
                        : String.valueOf(count(Integer.parseInt(query.toUtf8()))));
    }

    @Override
    public Capture capture() {
        byte[] copy = state.array().clone();
        return target -> target.write(copy);
    }

    @Override
    public void restore(InputStream source) throws IOException {
        new DataInputStream(source).readFully(state.array());
    }
}
