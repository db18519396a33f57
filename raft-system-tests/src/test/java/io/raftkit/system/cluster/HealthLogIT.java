package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log names a cause once. In virtual time; an integration test only because it changes a shared logger. */
@Tag("full")
class HealthLogIT {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final VirtualLoop loop = new VirtualLoop();
    private final MemoryNetwork network = new MemoryNetwork(loop);
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    private RaftNode start(String id) {
        return RaftNode.builder()
                .id(NodeId.of(id))
                .members("a=a", "b=b")
                .stateMachine(new Echo())
                .log(new MemoryLogStore())
                .transport(network.transport(NodeId.of(id)))
                .loops(loop)
                .build()
                .start();
    }

    @Test
    void anOutageHasOneLineAtItsBeginningAndOneAtItsEnd() {
        Logger log = (Logger) LoggerFactory.getLogger("io.raftkit.runtime.HealthWatch");
        log.setLevel(Level.INFO);
        appender.start();
        try (RaftNode a = start("a");
                RaftNode b = start("b")) {
            loop.pass(LONG);
            log.addAppender(appender);
            network.disconnect(b.id());
            loop.pass(LONG);
            network.connect(b.id());
            loop.pass(LONG);

            assertThat(lines.stream().filter(line -> line.startsWith(a.id() + " ")))
                    .satisfiesExactly(
                            line -> assertThat(line)
                                    .contains("cannot serve requests (NO_LEADER)", "b is not connected"),
                            line -> assertThat(line).isEqualTo("a serves requests again"));
        } finally {
            log.detachAppender(appender);
            log.setLevel(null);
        }
    }
}
