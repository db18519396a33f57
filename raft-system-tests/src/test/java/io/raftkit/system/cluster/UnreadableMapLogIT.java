package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.coordination.Coordination;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.spi.SessionLink;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.typed.Codec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A listener that cannot read its map says so in the log. */
@Tag("full")
class UnreadableMapLogIT {
    /** Fails the first reads as a client does if the answer is too long. */
    private record TooLongAtFirst(RaftAccess node, AtomicInteger failures) implements RaftAccess {
        @Override
        public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
            return failures.getAndDecrement() > 0
                    ? CompletableFuture.failedFuture(new ResultTooLongException("too many bytes for a client", 1))
                    : node.read(query, consistency);
        }

        @Override
        public CompletableFuture<List<Published>> events(long index) {
            return node.events(index);
        }

        @Override
        public SessionLink sessions() {
            return node.sessions();
        }
    }

    @Test
    void listenerWarnsOnceWithTheMapAndTheCauseAndReportsItsRecovery() {
        Logger log = (Logger) LoggerFactory.getLogger("io.raftkit.coordination.EventSubscription");
        Level before = log.getLevel();
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        log.addAppender(appender);
        log.setLevel(Level.INFO);
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                Coordination writing = Coordination.on(cluster.leader());
                Coordination listening = Coordination.on(new TooLongAtFirst(cluster.leader(), new AtomicInteger(2)))) {
            writing.map("documents", Codec.TEXT).put("x", "1");
            CompletableFuture<String> heard = new CompletableFuture<>();
            listening.map("documents", Codec.TEXT).listen((key, value) -> heard.complete(key));
            assertThat(heard).succeedsWithin(Duration.ofMinutes(1));
        } finally {
            log.detachAppender(appender);
            log.setLevel(before);
        }
        assertThat(appender.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN, Level.INFO);
        assertThat(appender.list.get(0).getFormattedMessage())
                .contains("the map documents", "too many bytes for a client");
    }
}
