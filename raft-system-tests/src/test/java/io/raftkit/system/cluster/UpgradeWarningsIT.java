package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkit.OldLevels;
import io.raftkit.fixtures.Echo;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateMachine.Checked;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.typed.Codec;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What a node says about mistakes in an upgrade that it cannot refuse. */
@Tag("full")
class UpgradeWarningsIT {
    record Deposit(long value, Instant at) {}

    private final Protocol<Deposit, String, String> protocol =
            new Protocol<>(JsonCodec.of(Deposit.class), Codec.TEXT, Codec.TEXT);
    private final StateMachine machine = protocol.stateMachine(new Describing());
    private final Logger log = (Logger) LoggerFactory.getLogger("io.raftkit");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    @BeforeEach
    void listen() {
        appender.start();
        log.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        log.detachAppender(appender);
    }

    private String apply(String json, int features, Checked checked) {
        ApplyContext context = new ApplyContext(7, 2, 0, 0, 1, event -> {}, features, checked);
        return protocol.result(machine.apply(context, Bytes.utf8(json)));
    }

    @Test
    void anIgnoredFieldIsNamedOnce() {
        apply("{\"value\":5}", Levels.REVISED_RULES, Checked.BY_EARLIER_VERSION);
        assertThat(lines).isEmpty();

        apply("{\"amount\":5}", Levels.REVISED_RULES, Checked.BY_EARLIER_VERSION);
        apply("{\"amount\":6}", Levels.REVISED_RULES, Checked.BY_EARLIER_VERSION);

        assertThat(lines).singleElement().asString().contains("7@2", "amount", "renamed");
    }

    @Test
    void aCommandThatOnlyLevelTwoCanReadSaysSo() {
        String timed = "{\"at\":\"1970-01-01T00:00:00Z\"}";

        assertThatThrownBy(() -> apply(timed, Levels.SESSIONS, Checked.NO))
                .hasMessageContaining("needs feature level 2");
        assertThatThrownBy(() -> apply("garbage", Levels.SESSIONS, Checked.NO))
                .hasMessageNotContaining("feature level");
        assertThat(apply(timed, Levels.REVISED_RULES, Checked.NO)).contains("1970");
    }

    @Test
    void holdingBackTheLevelTooLateIsReported() {
        AtomicInteger newest = new AtomicInteger(Levels.NEWEST);
        try (TestCluster<Echo> cluster = TestCluster.builder(1, id -> new Echo())
                .configure((id, node) -> OldLevels.upTo(newest.get(), node))
                .start()) {
            NodeId id = cluster.leader().id();
            cluster.awaitApplied();
            assertThat(lines).noneMatch(line -> line.contains("newestFeatures"));

            newest.set(Levels.SESSIONS);
            cluster.stop(id);
            cluster.restart(id);

            assertThat(lines)
                    .containsOnlyOnce(id + ": newestFeatures(1) has no effect, and a downgrade is not possible:"
                            + " the cluster already uses feature level " + Levels.NEWEST);
        }
    }

    private static final class Describing implements TypedStateMachine<Deposit, String, String> {
        @Override
        public String apply(ApplyContext context, Deposit command) {
            return command.toString();
        }

        @Override
        public String query(String query) {
            return query;
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }
}
