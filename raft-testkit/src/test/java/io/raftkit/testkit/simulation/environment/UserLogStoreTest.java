package io.raftkit.testkit.simulation.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A write that was pending at a crash may be recovered, also if an attempt to open the store has failed since. */
class UserLogStoreTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final DiskConditions CONDITIONS = new DiskConditions(1_000_000, 0, 0, 0, 2);

    private final SplittableRandom random = new SplittableRandom(1);
    private final VirtualTime time = new VirtualTime();
    private final DiskContents disk = DiskContents.empty(random);
    private final UserLogDisk userDisk = new UserLogDisk();

    /** Keeps every write, also those that it has not reported as durable. */
    private final LogStore store = new MemoryLogStore();

    @Test
    void aPendingWriteMaySurviveAFailedOpeningAndACrash() {
        assertPendingWriteMaySurviveAFailedOpening(UserLogStore::crash);
    }

    @Test
    void aPendingWriteMaySurviveAFailedOpeningAndAClose() {
        assertPendingWriteMaySurviveAFailedOpening(UserLogStore::close);
    }

    private void assertPendingWriteMaySurviveAFailedOpening(Consumer<UserLogStore> end) {
        UserLogStore first = wrapStore();
        assertThat(first.recover(context(N1)).lastIndex()).isZero();
        LogEntry entry = LogEntry.of(new LogId(1, 1), EntryType.COMMAND, 0, Bytes.EMPTY);
        var _ = first.write(LogWrite.append(List.of(entry)));
        first.crash();
        assertThat(disk.log().last()).as("the last durable entry").isEqualTo(LogId.ZERO);

        UserLogStore second = wrapStore();
        assertThatThrownBy(() -> second.recover(context(NodeId.of("other")))).isInstanceOf(StorageException.class);
        end.accept(second);

        assertThat(wrapStore().recover(context(N1)).lastIndex()).isEqualTo(1);
    }

    private UserLogStore wrapStore() {
        NodeView view = new NodeView(N1, disk.log().copy(), disk);
        StoreContext context = new StoreContext(
                view, () -> CONDITIONS, new MachineFaults(time), random, new Observers(), new PrefixHashes());
        return new UserLogStore(userDisk, store, context);
    }

    private LogStore.Context context(NodeId self) {
        LocalClock clock = new LocalClock(time, time.now(), 0, 1, () -> 0, () -> 0);
        VirtualLoops loops = new VirtualLoops(time, VirtualTime.Owner.SIMULATION, clock, random.split(), 0);
        return new LogStore.Context(GroupId.DEFAULT, self, loops.open("disk"));
    }
}
