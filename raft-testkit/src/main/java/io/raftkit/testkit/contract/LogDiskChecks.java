package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.LogStoreUnderTest.SELF;
import static io.raftkit.testkit.contract.LogWorkload.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The checks of {@link DurableLogStoreContract} about when a store syncs, closes its files, and must not change them.
 */
final class LogDiskChecks {
    private static final int FLIPS_PER_FILE = 25;

    private final LogStoreContract contract;
    private final CrashableLogStore disk;

    LogDiskChecks(LogStoreContract contract) {
        this.contract = contract;
        this.disk = new CrashableLogStore(contract);
        disk.reopen("a new store");
    }

    void writesDoNotWaitForTheDisk() {
        long before = disk.files().syncs();
        disk.log().write(new HardState(1, SELF), LogWrite.NO_TRUNCATION, entries(1, 1, 3));
        disk.log().write(new HardState(2, null), 1, entries(2, 2, 3));
        disk.log().perform(new LogOperation.Reset(new LogId(2, 9)));
        long syncs = disk.files().syncs() - before;
        disk.log().close();
        assertThat(syncs)
                .as("syncs within write() and reset(), which run on the raft loop and must not wait for the disk")
                .isZero();
    }

    void closingSyncs() {
        disk.log().write(new HardState(1, SELF), LogWrite.NO_TRUNCATION, entries(1, 1, 3));
        disk.log().close();
        disk.crash(CrashFileSystem::crashKeepingNothing);
        disk.reopen("after close(), which makes queued writes durable, and a power failure");
        disk.log().close();
    }

    void closingReleasesAllFiles() {
        LogWorkload.play(disk.log());
        disk.log().close();
        assertThat(disk.files().openFiles()).as("open files after close()").isZero();
        assertThat(isRefused(disk, NodeId.of("n2")))
                .as("the log of n1 is refused to n2")
                .isTrue();
        assertThat(disk.files().openFiles())
                .as("open files after a recover() that failed, and close()")
                .isZero();
    }

    /** A store must not change a damaged log, so that an operator can still repair it or find out what was lost. */
    void aDamagedLogStaysAsItIs() {
        LogWorkload.play(disk.log());
        disk.log().close();
        for (Path file : disk.paths()) {
            Offsets.in((int) CrashableLogStore.size(file), FLIPS_PER_FILE).forEach(at -> damage(file, at));
        }
    }

    private void damage(Path original, int at) {
        CrashableLogStore copy = disk.copy();
        Path file = copy.directory().resolve(original.getFileName().toString());
        copy.files().flip(file, 8L * at);
        if (isRefused(copy, SELF)) {
            String when = "recover() has refused a log with damage in byte " + at + " of " + file.getFileName();
            assertThat(Files.exists(file) && CrashableLogStore.size(file) == CrashableLogStore.size(original))
                    .as(when + ": the store then stays as it is")
                    .isTrue();
            assertThat(isRefused(copy, SELF))
                    .as(when + ": the store then stays as it is, and refuses it again")
                    .isTrue();
        }
    }

    private boolean isRefused(CrashableLogStore store, NodeId self) {
        try (LogStore opened = contract.open(store.directory())) {
            opened.recover(new LogStore.Context(GroupId.DEFAULT, self, new ManualEventLoop()));
            return false;
        } catch (StorageException refused) {
            return true;
        }
    }
}
