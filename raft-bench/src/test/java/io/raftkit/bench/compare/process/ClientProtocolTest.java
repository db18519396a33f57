package io.raftkit.bench.compare.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftkit.bench.compare.process.ExampleServer.HttpRequester;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientProtocolTest {
    private static final String SETTINGS = "000000" + "04" + "00" + "00000000";
    private static final String HEADERS = "000001" + "01" + "04" + "00000001" + "88";
    private static final String DATA = "000005" + "00" + "00" + "00000001" + "0000000000";
    private static final String LAST_HEADERS = "000001" + "01" + "05" + "00000001" + "88";

    private final ByteBuffer sent = ByteBuffer.allocate(1000);

    @Test
    void theResponseOfTheExampleServerEndsWithItsBody() throws IOException {
        for (String response : new String[] {
            "HTTP/1.1 204 No Content\r\ndate: now\r\n\r\n", "HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\nabc"
        }) {
            ByteBuf received = Unpooled.buffer();
            for (byte next : response.getBytes(ISO_8859_1)) {
                assertThat(HttpRequester.skipResponse(received)).isFalse();
                received.writeByte(next);
            }
            received.writeCharSequence(response, ISO_8859_1); // answers a pipelined request

            assertThat(HttpRequester.skipResponse(received)).isTrue();
            assertThat(received.toString(ISO_8859_1)).isEqualTo(response);
        }
    }

    @Test
    void theResponseOfEtcdEndsWithItsSecondHeaders() throws IOException {
        List<Integer> answered = new ArrayList<>();
        EtcdProtocol protocol = new EtcdProtocol(answered::add);
        byte[] response = HexFormat.of().parseHex(SETTINGS + HEADERS + DATA + LAST_HEADERS);
        ByteBuffer received = ByteBuffer.allocate(response.length);

        for (byte next : response) {
            assertThat(answered).isEmpty();
            protocol.receive(received.put(next).flip(), sent);
            received.compact();
        }

        assertThat(answered).containsExactly(1);
        assertThat(received.position()).as("bytes that are left").isZero();
        assertThat(sent.position()).as("bytes that acknowledge the settings").isEqualTo(9);
    }

    @Test
    void responsesOfEtcdMayOvertakeEachOther() throws IOException {
        List<Integer> answered = new ArrayList<>();
        String second = (HEADERS + DATA + LAST_HEADERS).replaceAll("00000001(88|0{10})", "00000003$1");

        new EtcdProtocol(answered::add)
                .receive(ByteBuffer.wrap(HexFormat.of().parseHex(HEADERS + DATA + second + LAST_HEADERS)), sent);

        assertThat(answered).containsExactly(3, 1);
    }

    @Test
    void refusalsAreReported() {
        assertThatThrownBy(
                        () -> HttpRequester.skipResponse(Unpooled.copiedBuffer("HTTP/1.1 503 No\r\n\r\n", ISO_8859_1)))
                .hasMessageContaining("503");
        assertThatThrownBy(() -> new EtcdProtocol(stream -> {})
                        .receive(ByteBuffer.wrap(HexFormat.of().parseHex(LAST_HEADERS)), sent))
                .isInstanceOf(IOException.class);
    }
}
