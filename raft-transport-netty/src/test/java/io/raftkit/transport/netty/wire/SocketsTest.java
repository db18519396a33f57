package io.raftkit.transport.netty.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.NoRouteToHostException;
import java.nio.channels.NotYetConnectedException;
import org.junit.jupiter.api.Test;

class SocketsTest {
    @Test
    void failuresOnWindowsReadLikeThoseOnLinux() {
        assertThat(Sockets.reason(new IOException("Address already in use: bind")))
                .isEqualTo("Address already in use");
        assertThat(Sockets.reason(new IOException("Connection refused: no further information: a:1")))
                .isEqualTo("Connection refused: a:1");
        assertThat(Sockets.reason(new IOException("Connection refused: getsockopt: connect:1")))
                .isEqualTo("Connection refused: connect:1");
    }

    @Test
    void failuresOfNativeSocketsReadLikeThoseOfNio() {
        assertThat(Sockets.reason(new IOException("bind(..) failed with error(-98): Address already in use")))
                .isEqualTo("Address already in use");
        assertThat(Sockets.reason(new IOException("finishConnect(..) failed: Connection refused: a:1")))
                .isEqualTo("Connection refused: a:1");
        assertThat(Sockets.reason(new NoRouteToHostException("null: a:1"))).isEqualTo("No route to host: a:1");
        assertThat(Sockets.reason(new NotYetConnectedException())).isEqualTo("Connection reset");
    }
}
