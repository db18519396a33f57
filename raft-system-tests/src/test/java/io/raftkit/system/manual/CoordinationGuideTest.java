package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Held;
import io.raftkit.coordination.Lease;
import io.raftkit.coordination.Leases;
import io.raftkit.fixtures.Echo;
import io.raftkit.server.RaftServer;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The examples in {@code docs/guides/COORDINATION.md} are those that this class has compiled. */
class CoordinationGuideTest {
    private static final Pattern EXAMPLE = Pattern.compile("(?s)```java\n(.*?)```");

    /** What the examples use. */
    @SuppressWarnings("UnusedVariable")
    abstract static class Examples {
        interface Storage {
            void write(String data, long token);
        }

        static final class Orders extends Echo {}

        abstract void runNextJob(long token);

        void start() {
            Coordination coordination = Coordination.start(
                    Path.of("data"),
                    NettyTransport.plainText(),
                    "n1",
                    "n1=host1:7000",
                    "n2=host2:7000",
                    "n3=host3:7000");
        }

        void use(Coordination coordination, Storage storage, String data) throws Exception {
            try (Held lock = coordination.lock("billing").acquire(Duration.ofSeconds(5))) {
                storage.write(data, lock.token());
            }

            coordination.leadership("scheduler").whileLeading(leadership -> {
                while (leadership.isSurelyMine()) {
                    runNextJob(leadership.token());
                }
            });
        }

        abstract void writeReport(long token);

        void runOnce(Leases leases) {
            Optional<Lease> turn = leases.tryAcquire("report", Duration.ofMinutes(10), Duration.ofSeconds(30));
            if (turn.isPresent()) {
                try (Lease lease = turn.get()) {
                    writeReport(lease.token());
                }
            }
        }

        void share() {
            RaftNode node = RaftNode.builder()
                    .stateMachine(
                            StateMachines.of("orders", new Orders()).and("coordination", Coordination.stateMachine()))
                    // id, members, stores and transport as usual
                    .build()
                    .start();
            Coordination coordination = Coordination.on(node.machine("coordination"));
        }
    }

    static Coordination joining() {
        Coordination coordination = Coordination.start(RaftServer.builder()
                .id("n4")
                .address("host4:7000")
                .join("n1=host1:7000")
                .directory(Path.of("data"))
                .plainText()
                .clients(":7100"));
        return coordination;
    }

    @Test
    void examplesCompileAsPrinted() throws IOException {
        String compiled = withoutSpaces(Files.readString(
                Path.of("src/test/java", CoordinationGuideTest.class.getName().replace('.', '/') + ".java")));
        List<String> printed = EXAMPLE.matcher(Files.readString(Path.of("../docs/guides/COORDINATION.md")))
                .results()
                .map(example -> withoutSpaces(example.group(1)))
                .toList();
        assertThat(printed)
                .hasSizeGreaterThan(2)
                .allSatisfy(example -> assertThat(compiled).contains(example));
    }

    private static String withoutSpaces(String text) {
        return text.replaceAll("\\s", "");
    }
}
