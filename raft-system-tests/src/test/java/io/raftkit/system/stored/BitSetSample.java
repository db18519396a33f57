package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.typed.JsonCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;

/** The JSON of a {@link BitSet}, which only snapshots that an application writes itself may contain. */
final class BitSetSample implements Sample {
    private static final long[] BITS = {5, 0, -1};

    record State(BitSet flags) {}

    @Override
    public void write(Path directory) throws IOException {
        Bytes json = JsonCodec.of(State.class).encode(new State(BitSet.valueOf(BITS)));
        Files.write(directory.resolve("state.json"), json.toByteArray());
    }

    @Override
    public void check(Path directory) throws IOException {
        Bytes json = Bytes.wrap(Files.readAllBytes(directory.resolve("state.json")));
        assertThat(JsonCodec.of(State.class).decode(json).flags().toLongArray()).isEqualTo(BITS);
    }
}
