package io.raftkit.transport.netty;

import static io.raftkit.testkit.contract.LoopbackPorts.closed;
import static io.raftkit.transport.netty.Messages.CLUSTER;
import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.STRANGER;
import static io.raftkit.transport.netty.Messages.number;
import static io.raftkit.transport.netty.Messages.numbered;
import static io.raftkit.transport.netty.TestServer.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.codec.Hello;
import io.raftkit.codec.Hello.Versions;
import io.raftkit.codec.HelloResponse.Welcome;
import io.raftkit.codec.MessageCodec;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Servers with different protocol versions understand each other. */
@Timeout(1800)
@Tag("full")
class RollingUpgradeIT {
    @AfterAll
    static void everyBufferWasReleased() {
        LeakRecorder.assertNothingLeaked();
    }

    /** Release 0.10.0 offers these versions. */
    @Test
    void theLastReleaseIsAnsweredInItsVersion() throws Exception {
        try (TestServer one = TestServer.start(N1)) {
            one.join(CLUSTER, one.endpoint(), closed(STRANGER));
            try (RawConnection older = RawConnection.to(one)) {
                assertThat(older.greet(offering(new Versions(2, 3))))
                        .isInstanceOfSatisfying(
                                Welcome.class,
                                welcome -> assertThat(welcome.version()).isEqualTo(3));
                older.writeFrame(MessageCodec.encode(numbered(1)).toBytes());
                assertThat(number(one.next(STRANGER))).isEqualTo(1);
            }
        }
    }

    @Test
    void earlierReleasesAreRefused() throws Exception {
        try (TestServer one = TestServer.start(N1)) {
            one.join(CLUSTER, one.endpoint(), closed(STRANGER));
            try (RawConnection older = RawConnection.to(one)) {
                assertThat(older.greet(offering(new Versions(1, 2)))).asString().contains("3 to 3, not 1 to 2");
            }
        }
    }

    private static Hello offering(Versions versions) {
        return new Hello(versions, GroupId.DEFAULT, CLUSTER, closed(STRANGER), N1, Messages.INCARNATION);
    }

    /** A server of version 4 may send messages and fields that version 3 does not know. */
    @Test
    void unknownMessagesAndFieldsOfANewerVersionAreSkipped() throws Exception {
        try (TestServer one = TestServer.start(N1)) {
            one.join(CLUSTER, one.endpoint(), closed(STRANGER));
            try (RawConnection newer = RawConnection.to(one)) {
                assertThat(newer.greet(offering(new Versions(3, 4))))
                        .isInstanceOfSatisfying(
                                Welcome.class,
                                welcome -> assertThat(welcome.version()).isEqualTo(3));
                newer.writeFrame(Bytes.wrap(HexFormat.of().parseHex("0a0764656661756c74" + "9a0603616263")));
                newer.writeFrame(withUnknownFields());
                newer.writeFrame(MessageCodec.encode(numbered(2)).toBytes());
                assertThat(number(one.next(STRANGER))).isEqualTo(1);
                assertThat(number(one.next(STRANGER))).isEqualTo(2);
            }
            await("both to be counted", () -> one.transport.notUnderstoodMessages() == 2);
        }
    }

    private static Bytes withUnknownFields() {
        ByteArrayOutputStream extended = new ByteArrayOutputStream();
        extended.writeBytes(MessageCodec.encode(numbered(1)).toBytes().toByteArray());
        extended.writeBytes(HexFormat.of().parseHex("fa0703616263" + "c03e05"));
        return Bytes.wrap(extended.toByteArray());
    }
}
