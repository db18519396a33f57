package io.raftkit.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.spi.Envelope;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Release 0.9.0 packs some messages into a proposal response. That release wrote these bytes. */
class PackedMessagesTest {
    private static final String PLACING =
            "0a012e9a01230a0d0a026e3211f8620ba4d7913e5c10051a100a012e92030a0a08616e206f72646572";
    private static final String WAKE = "0a066f7264657273121000000000000000010000000000000002"
            + "9a01300a0d0a026e3211f8620ba4d7913e5c10051a1d"
            + "0a066f72646572731210000000000000000100000000000000029a0200";

    private static Envelope decode(String hex) throws MalformedMessageException {
        return MessageCodec.decode(Bytes.wrap(HexFormat.of().parseHex(hex)));
    }

    @Test
    void placingIsUnpacked() throws Exception {
        assertThat(decode(PLACING))
                .isEqualTo(
                        new Envelope(GroupId.of("."), ClusterId.NONE, new HostMessage.Placing(Bytes.utf8("an order"))));
    }

    @Test
    void messageOfATransportWithoutKnowsMessageIsUnpacked() throws Exception {
        assertThat(decode(WAKE))
                .isEqualTo(new Envelope(GroupId.of("orders"), new ClusterId(new UUID(1, 2)), new QuietMessage.Wake()));
    }

    /** The transport has checked only the outer group. */
    @Test
    void contentCannotNameAnotherGroup() throws Exception {
        assertThat(decode(PLACING.replace("1a100a012e", "1a100a0161"))).isEqualTo(decode(PLACING));
    }

    @Test
    void damagedContentIsMalformed() {
        assertThatThrownBy(() -> decode(PLACING.replace("92030a", "92030b")))
                .isInstanceOf(MalformedMessageException.class);
    }
}
