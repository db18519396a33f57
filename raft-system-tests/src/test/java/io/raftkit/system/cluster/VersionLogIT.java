package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkit.fixtures.Echo;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.server.RaftServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** An integration test because it changes a shared logger. */
@Tag("full")
class VersionLogIT {
    private static void assertOnlyFirstLineNamesTheVersion(Runnable program) {
        Logger log = (Logger) LoggerFactory.getLogger("io.raftkit");
        Level before = log.getLevel();
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        log.addAppender(appender);
        log.setLevel(Level.INFO);
        try {
            program.run();
        } finally {
            log.detachAppender(appender);
            log.setLevel(before);
        }
        List<String> lines =
                appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        assertThat(lines)
                .filteredOn(line -> line.endsWith("RaftKit " + RaftKitVersion.current()))
                .containsExactly(lines.get(0));
    }

    @Test
    void nodeLogsTheVersionFirst() {
        assertOnlyFirstLineNamesTheVersion(() ->
                RaftServer.builder().inMemory().stateMachine(new Echo()).start().close());
    }

    @Test
    void hostLogsTheVersionOnceForAllGroups() {
        assertOnlyFirstLineNamesTheVersion(() -> {
            try (RaftServer server = RaftServer.builder()
                    .inMemory()
                    .groups(group -> group.stateMachine(new Echo()))
                    .start()) {
                server.host()
                        .group("a")
                        .members(List.of(server.host().endpoint()))
                        .start();
            }
        });
    }
}
