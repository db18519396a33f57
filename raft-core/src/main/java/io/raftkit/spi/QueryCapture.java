package io.raftkit.spi;

import java.util.function.Function;

/**
 * The second step of a query: computes the answer from an immutable view of the state. See {@link
 * StateMachine#captureQuery}.
 *
 * @param <R> the type of the answer
 */
@FunctionalInterface
public interface QueryCapture<R> extends AutoCloseable {

    /**
     * Computes the answer. Called at most once, on another thread, and concurrently with {@code apply}, {@code restore}
     * and other queries. An exception fails this query only.
     */
    R answer();

    /** Releases the view. Called once, on any thread, also if the answer was never computed. */
    @Override
    default void close() {}

    /**
     * This capture with a converted answer, for a state machine that wraps another. Closing the returned capture closes
     * this capture.
     */
    default <T> QueryCapture<T> map(Function<? super R, ? extends T> convert) {
        return new QueryCapture<>() {
            @Override
            public T answer() {
                return convert.apply(QueryCapture.this.answer());
            }

            @Override
            public void close() {
                QueryCapture.this.close();
            }
        };
    }
}
