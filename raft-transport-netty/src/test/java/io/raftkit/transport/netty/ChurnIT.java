package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.large;
import static io.raftkit.transport.netty.TestServer.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.raftkit.codec.MessageCodec;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections that come and go leak neither file descriptors nor buffers. */
@Timeout(1800)
@Tag("full")
class ChurnIT extends TwoServers {
    private static final int CYCLES = 1_000;
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final long CHUNK_BYTES = 4 << 20;

    @Test
    void aThousandConnectionsLeakNoDescriptorAndNoBuffer() throws Exception {
        assumeTrue(Files.isDirectory(DESCRIPTORS), "file descriptors cannot be counted here");
        connectAndDisconnect(CYCLES / 4);
        assertTheyExchangeMessages();
        long descriptors = descriptors();
        long buffered = bufferedBytes();
        connectAndDisconnect(CYCLES);
        assertTheyExchangeMessages();
        await("as many file descriptors as before", () -> descriptors() <= descriptors);
        await("as much direct memory as before", () -> bufferedBytes() <= buffered + CHUNK_BYTES);
    }

    private void connectAndDisconnect(int times) throws Exception {
        for (int i = 0; i < times; i++) {
            try (RawConnection connection = RawConnection.to(one)) {
                if (i % 3 > 0) {
                    connection.greet(RawConnection.hello(NodeId.of("n" + (3 + i % 5)), N1));
                    connection.writeFrame(MessageCodec.encode(large(i, i)).toBytes());
                }
                if (i % 2 > 0) {
                    connection.reset();
                }
            }
        }
    }

    private static long descriptors() {
        try (Stream<Path> open = Files.list(DESCRIPTORS)) {
            return open.count();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static long bufferedBytes() {
        return ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT)
                .metric()
                .usedDirectMemory();
    }
}
