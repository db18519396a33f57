package io.raftkit.testkit.history;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The required operations of a {@link LinearizationProblem} that have taken effect, and the resulting state. Two orders
 * that lead to the same partial linearization have the same continuations, so only one is explored (Lowe's
 * memoisation).
 *
 * <p>Operations are bits, in the order of their invocation. Leading words of ones and trailing words of zeros are not
 * stored, so the size depends on the number of concurrent operations, not on that of all.
 */
final class PartialLinearization<S> {
    private static final long ALL = -1;

    private final int firstWord;
    private final long[] words;
    private final S state;
    private final int hash;

    private PartialLinearization(int firstWord, long[] words, S state) {
        this.firstWord = firstWord;
        this.words = words;
        this.state = state;
        this.hash = 31 * (31 * Arrays.hashCode(words) + firstWord) + state.hashCode();
    }

    /** The partial linearization in which no operation has taken effect. */
    static <S> PartialLinearization<S> initial(S state) {
        return new PartialLinearization<>(0, new long[0], state);
    }

    S state() {
        return state;
    }

    /** The same operations with another state. */
    PartialLinearization<S> with(S next) {
        return new PartialLinearization<>(firstWord, words, next);
    }

    /** A copy in which {@code operation} has also taken effect, with the state {@code next}. */
    PartialLinearization<S> with(int operation, S next) {
        int word = (operation >> 6) - firstWord;
        long[] more = Arrays.copyOf(words, Math.max(words.length, word + 1));
        more[word] |= 1L << operation;
        int full = 0;
        while (full < more.length && more[full] == ALL) {
            full++;
        }
        return new PartialLinearization<>(
                firstWord + full, full == 0 ? more : Arrays.copyOfRange(more, full, more.length), next);
    }

    /** Whether an operation has taken effect. */
    boolean has(int operation) {
        int word = (operation >> 6) - firstWord;
        return word < 0 || (word < words.length && (words[word] & (1L << operation)) != 0);
    }

    /** The first operation, starting with {@code from}, that has not taken effect. */
    int next(int from) {
        int word = Math.max(0, (from >> 6) - firstWord);
        long mask = (from >> 6) - firstWord < 0 ? ALL : ALL << from;
        for (; word < words.length; word++, mask = ALL) {
            long open = ~words[word] & mask;
            if (open != 0) {
                return ((firstWord + word) << 6) + Long.numberOfTrailingZeros(open);
            }
        }
        return Math.max(from, (firstWord + words.length) << 6);
    }

    /** The approximate memory use without the state. */
    int bytes() {
        return 88 + 8 * words.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PartialLinearization<?> that
                && hash == that.hash
                && firstWord == that.firstWord
                && Arrays.equals(words, that.words)
                && state.equals(that.state);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
