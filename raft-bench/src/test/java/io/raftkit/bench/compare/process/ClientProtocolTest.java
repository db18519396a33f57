package io.raftkit.bench.compare.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
            assertCompleteWithLastByte(new HttpProtocol(), response.getBytes(ISO_8859_1));
        }
    }

    @Test
    void theResponseOfEtcdEndsWithItsSecondHeaders() throws IOException {
        EtcdProtocol protocol = new EtcdProtocol();
        protocol.put("a", new byte[200], sent);
        sent.clear();

        assertCompleteWithLastByte(protocol, HexFormat.of().parseHex(SETTINGS + HEADERS + DATA + LAST_HEADERS));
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

    private void assertCompleteWithLastByte(ClientProtocol protocol, byte[] response) throws IOException {
        ByteBuffer received = ByteBuffer.allocate(response.length);
        for (int i = 0; i < response.length; i++) {
            received.put(response[i]).flip();
            assertThat(protocol.receive(received, sent)).as("after byte " + i).isEqualTo(i == response.length - 1);
            received.compact();
        }
        assertThat(received.position()).as("bytes that are left").isZero();
    }

    @Test
    void refusalsAreReported() {
        assertThatThrownBy(() -> new HttpProtocol()
                        .receive(ByteBuffer.wrap("HTTP/1.1 503 No\r\n\r\n".getBytes(ISO_8859_1)), sent))
                .hasMessageContaining("503");
        assertThatThrownBy(() -> new EtcdProtocol()
                        .receive(ByteBuffer.wrap(HexFormat.of().parseHex(LAST_HEADERS)), sent))
                .isInstanceOf(IOException.class);
    }
}
