package io.raftkit.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.ManualLoop;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compactions and resets behind writes that wait for space. */
class PartialCompactionTest {
    private final RecordingLog log = new RecordingLog();
    private final ManualLoop disk = new ManualLoop();
    private final BlockingLogStore store = new BlockingLogStore(log);

    @BeforeEach
    void open() {
        store.recover(new LogStore.Context(GroupId.DEFAULT, NodeId.of("n1"), disk));
    }

    @Test
    void aCompactionUpToAWaitingEntryProceedsAsEntriesAreWritten() {
        fillWith(2);
        append(4);
        CompletionStage<Void> last = append(5);
        store.compact(new LogId(1, 1));
        store.compact(new LogId(1, 5));
        disk.runAll();
        assertThat(last).isCompleted();
        assertThat(changes())
                .containsExactly(
                        "compact 2@1",
                        "append [3]",
                        "compact 3@1",
                        "append [4]",
                        "compact 4@1",
                        "append [5]",
                        "compact 5@1");
    }

    @Test
    void aPartialCompactionThatFreesNothingIsNotRepeated() {
        fillWith(2);
        log.duringCompaction = () -> {};
        store.compact(new LogId(1, 3));
        disk.runAll();
        disk.passTime();
        assertThat(changes()).containsExactly("compact 2@1");
    }

    @Test
    void aPartialCompactionEndsAtAQueuedTruncation() {
        fillWith(3);
        store.write(new LogWrite(null, 1, List.of(entry(2))));
        store.compact(new LogId(1, 2));
        disk.runAll();
        assertThat(changes()).containsExactly("compact 1@1", "append [4]", "truncateAfter 1");
    }

    @Test
    void aResetKeepsAnEarlierCompactionButFreesNothingItself() {
        fillWith(2);

        store.compact(new LogId(1, 1));
        store.reset(new LogId(2, 9));
        log.duringCompaction = () -> {};
        disk.runAll();

        assertThat(changes()).containsExactly("compact 1@1");
    }

    @Test
    void aCompactionUpToAResetFreesSpaceForTheWritesBeforeIt() {
        fillWith(2);
        CompletionStage<Void> reset = store.reset(new LogId(2, 9));
        store.compact(new LogId(2, 9));
        disk.runAll();
        assertThat(reset).isCompleted();
        assertThat(changes()).containsExactly("compact 2@1", "append [3]", "compact 3@1", "reset 9@2");
    }

    @Test
    void aWaitingResetFreesOnlyEntriesBeforeItsOwn() {
        fillWith(4);
        store.reset(new LogId(2, 3));
        store.compact(new LogId(2, 3));
        disk.runAll();
        assertThat(changes()).containsExactly("compact 2@1", "append [5]");
    }

    /** Writes {@code count} entries, and one more that waits. Each compaction then makes room for one entry. */
    private void fillWith(int count) {
        log.space = count;
        for (long index = 1; index <= count + 1; index++) {
            append(index);
        }
        disk.runAll();
        log.calls.clear();
        log.duringCompaction = () -> log.space = 1;
    }

    private List<String> changes() {
        return log.calls.stream().filter(call -> !call.equals("sync")).toList();
    }

    private CompletionStage<Void> append(long index) {
        return store.write(LogWrite.append(List.of(entry(index))));
    }

    private static LogEntry entry(long index) {
        return LogEntry.of(new LogId(1, index), EntryType.COMMAND, index, Bytes.EMPTY);
    }
}
