package io.raftkit.coordination;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.RaftException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Campaigns for a leadership on its own thread, until you close this candidacy or the {@link Coordination}. */
public final class Candidacy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

    /**
     * The pause before this process campaigns again, so that a task that fails at once does not keep the cluster busy.
     */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Coordination coordination;
    private final String name;
    private final FencedLock lock;
    private final Leadership.Task task;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    private Candidacy(Coordination coordination, String name, FencedLock lock, Leadership.Task task) {
        this.coordination = coordination;
        this.name = name;
        this.lock = lock;
        this.task = task;
        this.thread = new Thread(this::run, "leading-" + name);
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
            LOG.debug("no longer waits for {}", name); // campaigns again unless closed
        }
    }

    private void lead(Held leadership) {
        LOG.info("leads {} with token {}", name, leadership.token());
        leadership.onLoss(thread::interrupt);
        try {
            task.run(leadership);
        } catch (InterruptedException e) {
            LOG.debug("the task of {} was interrupted", name);
        } catch (Exception | Error e) { // this process must campaign again even after an Error
            LOG.warn("the task of {} has failed", name, e);
        } finally {
            leadership.onLoss(() -> {});
            Thread.interrupted(); // clears an interrupt that was meant for the task
            LOG.info("no longer leads {}", name);
        }
    }

    /**
     * Stops campaigning and interrupts the task, without waiting for it. The leadership is released when the task has
     * ended.
     */
    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
    }

    /** Waits for the task to end, unless the task itself is the caller. */
    void await(Duration most) {
        try {
            if (!Thread.currentThread().equals(thread)) {
                thread.join(most.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
