package io.raftkit.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The queries of a {@link KeyValueStore}, for {@code RaftNode.query}, and how to read their results. */
public final class Queries {
    static final byte GET = 1;
    static final byte SIZE = 3;
    static final byte DIGEST = 4;
    static final byte PAGE = 5;
    static final byte BEGIN_LIST = 6;
    static final byte NEXT_OF_LIST = 7;
    static final byte END_LIST = 8;

    /** The result of {@link #page} ends once its values exceed this size. */
    private static final int MAX_PAGE_BYTES = 1 << 20;

    private static final Bytes ABSENT = Bytes.wrap(new byte[] {0});

    /** The first byte of a result with pairs. Their earliest expiry follows, in seconds (long, 0 for never). */
    private static final byte PRESENT = 1;

    /** The first byte of each part of a {@link PairList} except the last, which begins with {@link #PRESENT}. */
    private static final byte MORE_FOLLOWS = 2;

    private Queries() {}

    /**
     * The value of {@code key}; read the result with {@link #value} or {@link #pair}.
     *
     * @param key 1 to {@link Commands#MAX_KEY_BYTES} bytes of UTF-8
     * @throws IllegalArgumentException if the key is empty or too long
     */
    public static Bytes get(String key) {
        return Commands.encode(GET, key, Bytes.EMPTY);
    }

    /**
     * Pairs whose key begins with {@code prefix} and comes after {@code after}; read the result with {@link #pairs}. An
     * empty result means that no pairs are left.
     *
     * @param after the last key of the page before; empty for the first page
     * @param limit the maximum number of pairs; a page with large values has fewer, but at least one
     */
    public static Bytes page(String prefix, String after, int limit) {
        byte[] beginning = prefix.getBytes(UTF_8);
        byte[] last = after.getBytes(UTF_8);
        ByteBuffer target = ByteBuffer.allocate(1 + 2 * Integer.BYTES + beginning.length + last.length);
        target.put(PAGE).putInt(limit).putInt(beginning.length).put(beginning).put(last);
        return Bytes.wrap(target.array());
    }

    /** The query that begins the {@link PairList} with this number, and returns its first part. */
    static Bytes beginList(long number) {
        return ofList(BEGIN_LIST, number);
    }

    /** The query for the next part of a {@link PairList}. It must go to the node that returned the first part. */
    static Bytes nextOfList(long number) {
        return ofList(NEXT_OF_LIST, number);
    }

    /** The query that ends a {@link PairList} before its last part. */
    static Bytes endList(long number) {
        return ofList(END_LIST, number);
    }

    private static Bytes ofList(byte kind, long number) {
        return Bytes.wrap(
                ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(number).array());
    }

    /** The number of pairs; read the result with {@link #size(Bytes)}. Some that have just expired may count. */
    public static Bytes size() {
        return Bytes.wrap(new byte[] {SIZE});
    }

    /** The SHA-256 digest of the whole state, to compare nodes that have applied the same commands. */
    public static Bytes digest() {
        return Bytes.wrap(new byte[] {DIGEST});
    }

    /** The value in the result of {@link #get}; empty if the key did not exist. */
    public static Optional<Bytes> value(Bytes result) {
        return stored(result).map(Pair::valueIn);
    }

    /** The pair in the result of {@link #get} for {@code key}; empty if the key did not exist. */
    public static Optional<Pair> pair(String key, Bytes result) {
        return stored(result).map(stored -> Pair.of(key, stored));
    }

    private static Optional<Bytes> stored(Bytes result) {
        return result.at(0) == PRESENT ? Optional.of(result.slice(1)) : Optional.empty();
    }

    /**
     * Whether a pair in the result expires at or before {@code second}. Such a pair is still returned if no command has
     * advanced the store's time past its expiry.
     */
    static boolean isOverdue(Bytes result, long second) {
        long first = result.equals(ABSENT) ? 0 : result.longAt(1);
        return first > 0 && first <= second;
    }

    /** The pairs in the result of {@link #page}, or in a part of a {@link PairList}. */
    public static List<Pair> pairs(Bytes result) {
        List<Pair> pairs = new ArrayList<>();
        try {
            PairFormat.read(
                    new DataInputStream(result.slice(1 + Long.BYTES).asInputStream()),
                    (key, stored) -> pairs.add(Pair.of(key, stored)));
            return pairs;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean isLastPart(Bytes result) {
        return result.at(0) == PRESENT;
    }

    /** The number in the result of {@link #size()}. */
    public static long size(Bytes result) {
        return result.asByteBuffer().getLong();
    }

    static Bytes resultOf(@Nullable Bytes stored) {
        if (stored == null) {
            return ABSENT;
        }
        byte[] result = new byte[1 + stored.length()];
        result[0] = PRESENT;
        stored.copyTo(result, 1);
        return Bytes.wrap(result);
    }

    private static Bytes encoded(List<Map.Entry<String, Bytes>> pairs) {
        long firstExpiry = pairs.stream()
                .mapToLong(pair -> Pair.expiryIn(pair.getValue()))
                .filter(expiry -> expiry > 0)
                .min()
                .orElse(0);
        return encoded(PRESENT, firstExpiry, pairs);
    }

    private static Bytes encoded(byte kind, long firstExpiry, List<Map.Entry<String, Bytes>> pairs) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream target = new DataOutputStream(bytes);
        try {
            target.writeByte(kind);
            target.writeLong(firstExpiry);
            PairFormat.write(pairs, pairs.size(), target);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    static Bytes pageOf(State state, Bytes query) {
        ByteBuffer source = query.asByteBuffer();
        int limit = source.getInt(1);
        int length = source.getInt(1 + Integer.BYTES);
        String prefix = query.slice(1 + 2 * Integer.BYTES, length).toUtf8();
        String after = query.slice(1 + 2 * Integer.BYTES + length).toUtf8();
        String next = after.isEmpty() ? "" : after + '\0';
        List<Map.Entry<String, Bytes>> page = new ArrayList<>();
        long bytes = 0;
        Iterator<Map.Entry<String, Bytes>> rest = state.from(next.compareTo(prefix) > 0 ? next : prefix);
        while (rest.hasNext() && page.size() < limit && bytes <= MAX_PAGE_BYTES) {
            Map.Entry<String, Bytes> pair = rest.next();
            if (!pair.getKey().startsWith(prefix)) {
                break;
            }
            page.add(pair);
            bytes += pair.getValue().length();
        }
        return encoded(page);
    }

    /** Answers a query of a {@link PairList}. */
    static Bytes partOf(State state, Bytes query) {
        long number = query.longAt(1);
        if (query.at(0) == END_LIST) {
            state.lists().end(number);
            return ABSENT;
        }
        boolean isFirst = query.at(0) == BEGIN_LIST;
        ListedPairs.Part part =
                isFirst ? state.beginList(number) : state.lists().next(number);
        return encoded(part.isLast() ? PRESENT : MORE_FOLLOWS, isFirst ? state.nextExpiry() : 0, part.pairs());
    }
}
