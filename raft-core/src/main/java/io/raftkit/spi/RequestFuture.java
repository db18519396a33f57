package io.raftkit.spi;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future of a request to a node or a client. On a thread that is needed to complete this future, waiting would
 * deadlock. There, {@code get} and {@code join} throw {@link IllegalStateException} instead, also on dependent stages.
 * The request is not cancelled by that.
 *
 * <p>For libraries that are built on a {@link SessionLink}; applications see a {@link CompletableFuture}.
 */
public class RequestFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    private final BooleanSupplier isOwnThread;

    /**
     * Creates an incomplete future.
     *
     * @param isOwnThread whether the current thread must not wait for this future, such as
     *     {@link SessionLink#isOwnThread}. Asked only when a thread is about to wait
     */
    public RequestFuture(BooleanSupplier isOwnThread) {
        this.isOwnThread = isOwnThread;
    }

    /**
     * Returns a failed future. Its dependent stages may send further requests, so their {@code get} and {@code join}
     * also throw on a thread for which {@code isOwnThread} is true.
     */
    public static <T extends @Nullable Object> CompletableFuture<T> failed(
            BooleanSupplier isOwnThread, Throwable failure) {
        CompletableFuture<T> failed = new RequestFuture<>(isOwnThread);
        failed.completeExceptionally(failure);
        return failed;
    }

    /**
     * Like {@code request.thenApply(convert)}, but {@code cancel} and {@code orTimeout} act on the request. Nothing
     * else may depend on {@code request}.
     */
    public static <T extends @Nullable Object, U extends @Nullable Object> CompletableFuture<U> map(
            CompletableFuture<T> request, Function<? super T, ? extends U> convert) {
        Mapped<U> mapped = new Mapped<>(request);
        var _ = request.handle((result, failure) -> mapped.follow(result, failure, convert));
        return mapped;
    }

    /**
     * Refuses a blocking call, before it sends any request, on a thread for which {@code isOwnThread} is true.
     *
     * @param call the name of the blocking method
     * @throws IllegalStateException if the current thread would have to complete the call's requests
     */
    public static void requireMayWait(BooleanSupplier isOwnThread, String call) {
        if (isOwnThread.getAsBoolean()) {
            throw refusal(call, "");
        }
    }

    private static IllegalStateException refusal(String call, String effect) {
        return new IllegalStateException(call + " cannot wait on the thread "
                + Thread.currentThread().getName() + ", which runs callbacks and must deliver the answer. " + effect
                + "Chain the future with thenCompose, or wait on a thread of your own, as with thenApplyAsync");
    }

    private void beforeWaiting(String call) {
        if (!isDone() && isOwnThread.getAsBoolean()) {
            throw refusal(call, "The request goes on, and may take effect. ");
        }
    }

    /**
     * Called before this future is cancelled or fails, also by {@code orTimeout}, and after {@code completeOnTimeout}
     * has completed it: releases what the request holds. On any thread, and perhaps several times.
     */
    protected void release() {}

    @Override
    public T get() throws InterruptedException, ExecutionException {
        beforeWaiting("get()");
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (timeout > 0) {
            beforeWaiting("get()");
        }
        return super.get(timeout, unit);
    }

    @Override
    public T join() {
        beforeWaiting("join()");
        return super.join();
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        if (!isDone()) {
            release();
        }
        return super.cancel(mayInterruptIfRunning);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        if (!isDone()) {
            release();
        }
        return super.completeExceptionally(failure);
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        var _ = thenRun(this::release);
        return super.completeOnTimeout(value, timeout, unit);
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
        return new RequestFuture<>(isOwnThread);
    }

    /** Forwards cancellation and failure to the request, so that the two futures cannot disagree about the outcome. */
    private static final class Mapped<U extends @Nullable Object> extends RequestFuture<U> {
        private final CompletableFuture<?> request;

        /**
         * The exception passed to {@code completeExceptionally}, which must not be wrapped in a
         * {@code CompletionException}.
         */
        private volatile @Nullable Throwable given;

        Mapped(CompletableFuture<?> request) {
            super(request instanceof RequestFuture<?> guarded ? guarded.isOwnThread : () -> false);
            this.request = request;
        }

        <T extends @Nullable Object> boolean follow(
                T result, @Nullable Throwable failure, Function<? super T, ? extends U> convert) {
            if (failure != null) {
                boolean isBare = failure.equals(given)
                        || failure instanceof CancellationException
                        || failure instanceof CompletionException;
                return super.completeExceptionally(isBare ? failure : new CompletionException(failure));
            }
            try {
                return complete(convert.apply(result));
            } catch (RuntimeException | Error e) {
                return super.completeExceptionally(new CompletionException(e));
            }
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            return request.cancel(mayInterruptIfRunning);
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            given = failure;
            return request.completeExceptionally(failure);
        }

        @Override
        public CompletableFuture<U> completeOnTimeout(U value, long timeout, TimeUnit unit) {
            var _ = thenRun(() -> request.completeExceptionally(new CancellationException()));
            return super.completeOnTimeout(value, timeout, unit);
        }
    }
}
