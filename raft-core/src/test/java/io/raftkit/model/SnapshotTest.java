package io.raftkit.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    /** Nine bytes with the well-known CRC32C e3069283. */
    private static final Bytes STATE = Bytes.utf8("123456789");

    private static final Configuration NO_MEMBERS = new Configuration(ClusterId.NONE, List.of());
    private static final Snapshot SNAPSHOT =
            new Snapshot(new SnapshotMetadata(new LogId(2, 3), 1, NO_MEMBERS, 4), 9, 0xe3069283);

    /** Stores keep these bytes. */
    @Test
    void theEncodingNeverChanges() throws CorruptRecordException {
        Bytes encoded = SNAPSHOT.encode();

        assertThat(HexFormat.of().formatHex(encoded.slice(4, 45).toByteArray()))
                .isEqualTo("01%016x%016x%016x%016x%016xe3069283".formatted(2, 3, 1, 4, 9));
        assertThat(encoded.slice(49)).isEqualTo(NO_MEMBERS.encode());
        assertThat(Snapshot.decode(encoded)).isEqualTo(SNAPSHOT);
    }

    @Test
    void everyChangeOfTheEncodingIsNoticed() {
        Bytes encoded = SNAPSHOT.encode();
        for (int at = 0; at < encoded.length(); at++) {
            byte[] changed = encoded.toByteArray();
            changed[at]++;
            for (Bytes each : List.of(Bytes.wrap(changed), encoded.slice(0, at))) {
                assertThatThrownBy(() -> Snapshot.decode(each)).isInstanceOf(CorruptRecordException.class);
            }
        }
    }

    @Test
    void aLaterFormatIsNamed() {
        ByteBuffer later = ByteBuffer.wrap(SNAPSHOT.encode().toByteArray()).put(4, (byte) 2);
        CRC32C crc = new CRC32C();
        crc.update(later.array(), 4, later.capacity() - 4);
        later.putInt(0, (int) crc.getValue());

        assertThatThrownBy(() -> Snapshot.decode(Bytes.wrap(later.array()))).hasMessageContaining("unknown format 2");
    }

    @Test
    void aVerifiedStreamEndsWithTheState() throws IOException {
        InputStream state = verified("123456789 and more");
        state.skipNBytes(2);

        assertThat(state.readAllBytes()).isEqualTo(STATE.slice(2).toByteArray());
    }

    @Test
    void aVerifiedStreamNeverReturnsTheLastByteOfADamagedState() throws IOException {
        InputStream state = verified("023456789");
        state.skipNBytes(8);

        assertThatThrownBy(state::read).isInstanceOf(IOException.class).hasMessageContaining("checksum is wrong");
        assertThatThrownBy(state::read).isInstanceOf(IOException.class);
        assertThatThrownBy(verified("1234567")::readAllBytes).hasMessageContaining("last 2 bytes are missing");
    }

    private static InputStream verified(String stored) {
        return SnapshotStore.verified(SNAPSHOT, Bytes.utf8(stored).asInputStream());
    }
}
