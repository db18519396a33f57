package io.raftkit.coordination;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.RaftException;
import io.raftkit.phrases.Durations;
import io.raftkit.phrases.Log;
import io.raftkit.phrases.Quoting;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Campaigns for a leadership on its own thread, until you close this candidacy or the {@link Coordination}. */
public final class Candidacy implements AutoCloseable {
    private static final Log LOG = Log.of(Candidacy.class);

    /**
     * The pause before this process campaigns again, so that a task that fails at once does not keep the cluster busy.
     */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Coordination coordination;
    private final String name;
    private final FencedLock lock;
    private final Leadership.Task task;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread thread;

    /** The leadership while the task runs. Guarded by this object. */
    private @Nullable Held leading;

    private Candidacy(Coordination coordination, String name, FencedLock lock, Leadership.Task task) {
        this.coordination = coordination;
        this.name = name;
        this.lock = lock;
        this.task = task;
        this.thread = new Thread(this::run, "leading-" + Quoting.line(name));
    }

    static Candidacy begin(Coordination coordination, String name, FencedLock lock, Leadership.Task task) {
        Candidacy candidacy = new Candidacy(coordination, name, lock, task);
        coordination.add(candidacy);
        candidacy.thread.setDaemon(true);
        candidacy.thread.start();
        return candidacy;
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void run() {
        try {
            while (!isClosed()) {
                standOnce();
            }
        } catch (NodeStoppedException | IllegalStateException e) { // the node or the coordination was closed
            LOG.info("stopped campaigning for {}: {}", name, e.getMessage());
        } finally {
            coordination.remove(this);
            ended.complete(null);
        }
    }

    private void standOnce() {
        try {
            try (Held leadership = lock.acquire()) {
                lead(leadership);
            } catch (NodeStoppedException e) {
                throw e;
            } catch (RaftException e) {
                LOG.info("campaigning again for {}: {}", name, e.getMessage());
            }
            closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            LOG.debug("interrupted while campaigning for {}", name); // campaigns again unless closed
        }
    }

    private void lead(Held leadership) {
        synchronized (this) {
            if (isClosed()) {
                return;
            }
            leading = leadership;
            leadership.belongsToTask();
            leadership.onLoss(thread::interrupt);
        }
        LOG.info("this process leads {} with token {}", name, leadership.token());
        try {
            task.run(leadership);
        } catch (InterruptedException e) {
            LOG.debug("the task of {} was interrupted", name);
        } catch (Exception | Error e) { // this process must campaign again even after an Error
            LOG.warn("the leader task of {} has failed, so this process gives up the leadership", name, e);
        } finally {
            synchronized (this) {
                leading = null;
            }
            leadership.onLoss(() -> {});
            Thread.interrupted(); // clears an interrupt that was meant for the task
            LOG.info("this process no longer leads {}", name);
        }
    }

    /** Whether this process is certain to lead. It sends no message: see {@link Held#isSurelyMine}. */
    public boolean isLeader() {
        Held leadership;
        synchronized (this) {
            leadership = leading;
        }
        return leadership != null && leadership.isSurelyMine();
    }

    /**
     * Stops campaigning, without waiting for the task. The task sees that as a loss of its {@link Held}:
     * {@code isSurelyMine()} becomes false, {@code lost()} completes, and its thread is interrupted. The leadership is
     * released when the task has ended. {@link Held#isStoppedCleanly} distinguishes this from a real loss.
     */
    @Override
    public synchronized void close() {
        if (isClosed()) {
            return; // another interrupt would disturb a task that cleans up
        }
        closed.countDown();
        if (leading == null || !leading.withdraw()) {
            thread.interrupt();
        }
    }

    /** Waits up to {@code most} in total for the candidacies' tasks to end. Skips a task that is itself the caller. */
    static void awaitAll(Collection<Candidacy> all, Duration most) {
        CompletableFuture<?>[] ends = all.stream()
                .filter(each -> !Thread.currentThread().equals(each.thread))
                .map(each -> each.ended)
                .toArray(CompletableFuture[]::new);
        try {
            CompletableFuture.allOf(ends).get(most.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            List<String> names = all.stream().map(each -> each.name).toList();
            LOG.warn(
                    "the tasks of {} still run after {}; their leadership is released nevertheless",
                    names,
                    Durations.text(most));
        }
    }
}
