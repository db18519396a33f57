package io.raftkit.store;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Group commit for blocking callers. While one caller runs the {@link Change}, later callers queue their items; then
 * one of those callers runs it for all queued items. A sole caller does not wait. Thread-safe.
 */
public final class SharedSync<T> {
    /** Makes items durable. */
    public interface Change<T> {
        /**
         * Runs on the thread of one of the callers.
         *
         * @throws IOException to fail all items
         * @throws RuntimeException to refuse them: each is then tried alone, and so gets its own result
         */
        void make(List<T> items) throws IOException;
    }

    private static final class Batch<T> {
        final List<T> items = new ArrayList<>();
        boolean hasEnded;
        boolean isDurable;

        @Nullable
        IOException failure;
    }

    private final Change<T> change;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private Batch<T> next = new Batch<>();
    private @Nullable Thread changing;

    public SharedSync(Change<T> change) {
        this.change = change;
    }

    /**
     * Returns when a call of {@link Change#make} that began after this call has made the item durable. Keeps the
     * interrupt status.
     */
    public void perform(T item) throws IOException {
        if (!performTogether(item)) {
            change.make(List.of(item));
        }
    }

    private boolean performTogether(T item) throws IOException {
        Batch<T> batch;
        lock.lock();
        try {
            if (Thread.currentThread().equals(changing)) {
                return false; // a reentrant call, which must not wait for itself
            }
            batch = next;
            batch.items.add(item);
            while (changing != null && !batch.hasEnded) {
                ended.awaitUninterruptibly();
            }
            if (batch.failure != null) {
                throw new IOException(batch.failure.getMessage(), batch.failure);
            }
            if (batch.hasEnded) {
                return batch.isDurable;
            }
            changing = Thread.currentThread();
            next = new Batch<>();
        } finally {
            lock.unlock();
        }
        make(batch);
        return batch.isDurable;
    }

    private void make(Batch<T> batch) throws IOException {
        try {
            change.make(batch.items);
            batch.isDurable = true;
        } catch (ClosedByInterruptException e) {
            throw e; // only this caller was interrupted: the other callers retry their items alone
        } catch (IOException e) {
            batch.failure = e;
            throw e;
        } catch (RuntimeException e) {
            if (batch.items.size() == 1) {
                throw e;
            }
        } finally {
            end(batch);
        }
    }

    private void end(Batch<T> batch) {
        lock.lock();
        try {
            batch.hasEnded = true;
            changing = null;
            ended.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
