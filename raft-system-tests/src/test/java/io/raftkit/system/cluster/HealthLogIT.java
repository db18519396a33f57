package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What nodes log about their health. In virtual time; an integration test only because it changes a shared logger. */
@Tag("full")
class HealthLogIT {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final VirtualLoop loop = new VirtualLoop();
    private final MemoryNetwork network = new MemoryNetwork(loop);
    private final Map<String, MemoryLogStore> logs = new HashMap<>();
    private final List<Logger> loggers = Stream.of("runtime.HealthWatch", "runtime.node", "host")
            .map(name -> (Logger) LoggerFactory.getLogger("io.raftkit." + name))
            .toList();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLoggerName().endsWith("HealthWatch")
                    || event.getLevel().isGreaterOrEqual(Level.WARN)) {
                lines.add(event.getLevel() + " " + event.getFormattedMessage());
            }
        }
    };

    private RaftNode start(String id) {
        return start(id, loop);
    }

    private RaftNode start(String id, VirtualLoop on) {
        return RaftNode.builder()
                .id(NodeId.of(id))
                .members("a=a", "b=b")
                .stateMachine(new Echo())
                .log(logs.computeIfAbsent(id, _ -> new MemoryLogStore()))
                .transport(network.transport(NodeId.of(id)))
                .loops(on)
                .random(new SplittableRandom(id.hashCode()))
                .build()
                .start();
    }

    @BeforeEach
    void listen() {
        appender.start();
        for (Logger logger : loggers) {
            logger.setLevel(Level.INFO);
            logger.addAppender(appender);
        }
    }

    @AfterEach
    void stopListening() {
        for (Logger logger : loggers) {
            logger.detachAppender(appender);
            logger.setLevel(null);
        }
    }

    private Stream<String> linesOf(RaftNode node) {
        return lines.stream().filter(line -> line.matches("\\w+ " + node.id() + " .*"));
    }

    @Test
    void anOutageHasOneLineAtItsBeginningAndOneAtItsEnd() {
        try (RaftNode a = start("a");
                RaftNode b = start("b")) {
            loop.pass(Duration.ofSeconds(10));
            network.disconnect(b.id());
            loop.pass(LONG);
            network.connect(b.id());
            loop.pass(LONG);

            assertThat(linesOf(a))
                    .satisfiesExactly(
                            line -> assertThat(line).isEqualTo("INFO a is ready"),
                            line -> assertThat(line)
                                    .contains("WARN a cannot serve requests (NO_LEADER)", "b is not connected"),
                            line -> assertThat(line).isEqualTo("INFO a serves requests again"));
        }
    }

    @Test
    void aFirstStartAndARestartWaitWithoutAWarning() {
        assertThat(startApart(LONG)).containsExactly("INFO a is ready");
        lines.clear();

        assertThat(startApart(LONG))
                .containsExactly(
                        "INFO a is still starting: a has known no leader for 4 s: b is not connected",
                        "INFO a is ready");
    }

    @Test
    void aWaitAtTheStartIsAWarningAfterAMinute() {
        assertThat(startApart(Duration.ofSeconds(62)))
                .anyMatch(line -> line.startsWith("WARN a cannot serve requests (NOT_A_MEMBER)"))
                .endsWith("INFO a is ready");
    }

    private List<String> startApart(Duration pause) {
        try (RaftNode a = start("a")) {
            loop.pass(pause);
            try (RaftNode b = start("b")) {
                loop.pass(LONG);
                assertThat(linesOf(b)).containsExactly("INFO b is ready");
            }
            return linesOf(a).toList();
        }
    }

    @Test
    void aMemberThatIsConnectedButSlowCausesNoAdviceToDeleteData() {
        assertWaitsForSlowMember(Cause.LOST_DATA);
        assertThat(startApart(Duration.ZERO)).endsWith("INFO a is ready");
        assertWaitsForSlowMember(Cause.NO_LEADER);
    }

    private void assertWaitsForSlowMember(Cause cause) {
        try (RaftNode a = start("a");
                RaftNode paused = start("b", new VirtualLoop())) {
            loop.pass(LONG);

            assertThat(paused.health().isReady()).isFalse();
            assertThat(a.health().cause()).isEqualTo(cause);
            assertThat(a.health().reason())
                    .contains("connected to all members", "OPERATIONS.md#there-is-no-leader")
                    .doesNotContain("recover", "director", "lost");
            assertThat(lines).allMatch(line -> line.startsWith("INFO"));
        }
    }

    @Test
    void hostsStartAndRestartWithoutAWarning() {
        VirtualHosts hosts = new VirtualHosts();
        String[] ids = {"n1", "n2", "n3"};
        for (String id : ids) {
            hosts.start(id);
            hosts.host(id).group("g").members(VirtualHosts.endpoints(ids)).start();
            hosts.loop.pass(Duration.ofSeconds(10));
        }
        for (String id : ids) {
            hosts.host(id).close();
            hosts.loop.pass(LONG);
            hosts.start(id);
            hosts.loop.pass(LONG);
        }

        assertThat(lines).hasSize(6).allMatch(line -> line.matches("INFO .* is ready"));
    }
}
