package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.model.GroupId;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.SharedLog;
import io.raftkit.testkit.files.CrashFileSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ConcurrentCreationIT {
    private final CrashFileSystem files = CrashFileSystem.create();
    private final HostsOnFiles hosts = new HostsOnFiles(files);
    private final Queue<String> refusals = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Boolean> gate = new CompletableFuture<>();
    private volatile boolean isGated;

    @Test
    void creationsThatWaitShareOneSync() throws InterruptedException {
        assertThat(syncsToCreate("a", "b", "c", "d", "e")).isEqualTo(2);
        assertThat(refusals).isEmpty();
        assertThat(open().replicas()).hasSize(5);
    }

    @Test
    void aRefusedCreationFailsNoOther() throws InterruptedException {
        syncsToCreate("a", "b", "c", "c", "a");
        assertThat(refusals)
                .containsExactlyInAnyOrder("group a has a replica already", "group c has a replica already");
        assertThat(open().replicas()).hasSize(3);
    }

    /** The first creation is held up until the others wait for it. Then the power fails. */
    private long syncsToCreate(String... groups) throws InterruptedException {
        SharedLog log = open();
        long before = files.syncs();
        isGated = true;
        List<Thread> threads = new ArrayList<>();
        for (String group : groups) {
            Thread thread = new Thread(() -> log.create(GroupId.of(group)));
            thread.setUncaughtExceptionHandler((failed, e) -> refusals.add(String.valueOf(e.getMessage())));
            thread.start();
            threads.add(thread);
            Eventually.holds("the creation waits", () -> thread.getState() == Thread.State.WAITING);
        }
        gate.complete(true);
        for (Thread thread : threads) {
            thread.join();
        }
        long syncs = files.syncs() - before;
        hosts.powerOff(log::close);
        files.crashKeepingNothing();
        return syncs;
    }

    private SharedLog open() {
        EventLoop disk = new ForwardingLoop(hosts.loop) {
            @Override
            public void execute(Runnable task) {
                if (isGated) {
                    gate.join();
                }
            }

            @Override
            public void schedule(long delayNanos, Runnable task) {
                execute(task);
            }
        };
        SharedLog log = hosts.log("n1");
        log.recover(
                new SharedLog.Context(GroupId.DEFAULT, Harness.N1, disk, DiskListener.NONE, new SplittableRandom(1)));
        return log;
    }
}
