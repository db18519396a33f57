package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.node.NodeLog;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The compactions that a node requests while a reset waits on a full disk. */
class NodeLogTest {
    private static final LogId SNAPSHOT = new LogId(2, 9);
    private static final LogId LATER = new LogId(2, 20);

    private final List<LogId> compactions = new ArrayList<>();
    private final List<Runnable> raftTasks = new ArrayList<>();
    private final NodeLog log = new NodeLog(
            new WaitingLog(),
            new RecoveredLog.Scan(new Incarnation(new UUID(1, 2)), LogId.ZERO).finish(),
            SingleNode.settings());

    @Test
    void repeatedReportsOfAFullDiskRequestOneCompactionForEachReset() {
        for (LogId snapshot : List.of(SNAPSHOT, LATER)) {
            log.reset(snapshot);
            log.compactAheadOfReset(raftTasks::add);
            log.compactAheadOfReset(raftTasks::add);
            runRaftTasks();
            log.compactAheadOfReset(raftTasks::add);
            runRaftTasks();
        }

        assertThat(compactions).containsExactly(SNAPSHOT, LATER);
    }

    @Test
    void aLaterCompactionReplacesTheRequest() {
        log.reset(SNAPSHOT);
        log.compactAheadOfReset(raftTasks::add);
        log.compact(LATER);
        runRaftTasks();

        assertThat(compactions).containsExactly(LATER);
        assertThat(log.firstIndex()).isEqualTo(21);
    }

    @Test
    void aLaterResetReplacesTheRequest() {
        log.reset(SNAPSHOT);
        log.compactAheadOfReset(raftTasks::add);
        log.reset(LATER);
        log.compactAheadOfReset(raftTasks::add);
        runRaftTasks();

        assertThat(compactions).containsExactly(LATER);
        assertThat(log.firstIndex()).isEqualTo(21);
    }

    private void runRaftTasks() {
        raftTasks.forEach(Runnable::run);
        raftTasks.clear();
    }

    private final class WaitingLog extends OverridableLog {
        @Override
        public CompletionStage<Void> reset(LogId lastIncluded) {
            return new CompletableFuture<>();
        }

        @Override
        public void compact(LogId upTo) {
            compactions.add(upTo);
        }
    }
}
