package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Counter;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.Transport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** USING.md advises both a shutdown hook that closes the node, and a listener that ends the process. */
@Tag("full")
class ExitInListenerIT {
    private static final int EXIT_CODE = 3;

    static final class Program extends Counter implements NodeListener {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            throw new IllegalStateException("a local fault");
        }

        @Override
        @SuppressWarnings("SystemExitOutsideMain")
        public void failed(Throwable cause) {
            System.exit(EXIT_CODE);
        }

        public static void main(String[] arguments) throws InterruptedException {
            Program program = new Program();
            NodeId id = NodeId.of("n1");
            Transport transport = new MemoryNetwork().transport(id);
            RaftNode node;
            if (arguments[0].equals("host")) {
                RaftHost host = RaftHost.builder()
                        .id(id)
                        .address("n1")
                        .log(new MemorySharedLog())
                        .transport(transport)
                        .groups(group -> group.stateMachine(program).listener(program))
                        .start();
                node = host.group("a").members("n1=n1").start();
                closeAtExit(host::close);
            } else {
                node = RaftNode.builder()
                        .id(id)
                        .members("n1=n1")
                        .log(new MemoryLogStore())
                        .transport(transport)
                        .stateMachine(program)
                        .listener(program)
                        .build()
                        .start();
                closeAtExit(node::close);
            }
            node.whenReady().join();
            var _ = node.propose(Bytes.utf8("fails"));
            Thread.currentThread().join();
        }

        private static void closeAtExit(Runnable close) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                close.run();
                System.out.println("the hook has ended");
            }));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "host"})
    void closeDoesNotWaitAMinuteForTheListenerThatExits(String kind, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        kind)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(55, TimeUnit.SECONDS))
                    .as("has exited: %s", Files.readString(output))
                    .isTrue();
            assertThat(output).content().contains("the hook has ended");
            assertThat(process.exitValue()).isEqualTo(EXIT_CODE);
        } finally {
            process.destroyForcibly();
        }
    }
}
