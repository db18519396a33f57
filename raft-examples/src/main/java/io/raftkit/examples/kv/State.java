package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Spliterators;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The state of a key-value store: pairs, the results of writes that have an id, and the time. Pairs and results expire
 * by the timestamps of log entries, and so at the same entry on every node.
 *
 * <p>All of it is in one sorted map, whose keys begin with the kind of the entry:
 *
 * <pre>
 *   a, digest of an id       digest of the write, its result
 *   e, second, a or v key    when the entry with that key expires
 *   t                        time and counters, see {@link #save}
 *   v, key of a pair         the pair's value
 * </pre>
 *
 * <p>Until all members support {@link Commands#VERSION}, there are only pairs without version and expiry, and no time.
 */
final class State {
    static final String TIME = "t";
    static final String VALUE = "v";
    private static final String ANSWER = "a";
    private static final String EXPIRY = "e";

    /**
     * How long the result of a write is kept, so that a retry with the same id gets that result. This constant,
     * {@link #MAX_ANSWERS} and {@link #MAX_REMOVED} must be the same on all nodes.
     */
    static final int ANSWER_SECONDS = 600;

    /** The limit for stored results. Each takes up to 400 bytes of heap, 64 MiB in total. */
    static final int MAX_ANSWERS = 160_000;

    /**
     * The most expired map entries that one command removes, so that applying it stays fast. Expired entries are hidden
     * until they are removed.
     */
    private static final int MAX_REMOVED = 200;

    /**
     * Expiry keys contain the second modulo this period, so that the same key range is used again every hour. With
     * ever-growing keys, MapDB would never reuse the space between old keys.
     */
    private static final int WRAP_SECONDS = 3600;

    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final long MICROS_PER_MILLI = 1_000;

    private final ListedPairs map;

    /** The time of the last command, in microseconds since 1970; 0 until {@link Commands#VERSION} is active. */
    private long now;

    /** All entries that expired up to this second have been removed. */
    private long removedUpTo;

    private int answers;
    private int expiries;

    /** The state in {@code map}, which is changed only through this object. */
    State(Pairs map) {
        this.map = new ListedPairs(map);
        Bytes saved = map.get(TIME);
        if (saved != null) {
            now = saved.longAt(0);
            removedUpTo = saved.longAt(Long.BYTES);
            answers = saved.intAt(2 * Long.BYTES);
            expiries = saved.intAt(2 * Long.BYTES + Integer.BYTES);
        }
    }

    /** Writes the time and counters into the map, which does not contain them otherwise, and returns the map. */
    Pairs save() {
        if (hasVersions()) {
            ByteBuffer saved = ByteBuffer.allocate(2 * Long.BYTES + 2 * Integer.BYTES);
            saved.putLong(now).putLong(removedUpTo).putInt(answers).putInt(expiries);
            map.put(TIME, Bytes.wrap(saved.array()));
        }
        return map;
    }

    /** Whether all members support {@link Commands#VERSION}, which adds pair versions, expiry and {@link Write}. */
    boolean hasVersions() {
        return now > 0;
    }

    /**
     * Advances the time to that of a command, and removes expired map entries. Does nothing until
     * {@link Commands#VERSION} is active.
     */
    void advance(ApplyContext context) {
        if (hasVersions() || context.applicationVersion() >= Commands.VERSION) {
            boolean isFirst = !hasVersions();
            now = Math.max(now + 1, context.timestamp() * MICROS_PER_MILLI);
            if (isFirst) {
                save();
            }
            removeExpired();
        }
    }

    private long second() {
        return now / MICROS_PER_SECOND;
    }

    private boolean isExpired(long expiry) {
        return expiry > 0 && expiry <= second();
    }

    private void removeExpired() {
        removedUpTo = expiries == 0 ? second() : Math.max(removedUpTo, second() - WRAP_SECONDS);
        int left = MAX_REMOVED;
        while (removedUpTo < second() && left > 0) {
            List<String> expired = expiredIn(removedUpTo + 1, left);
            expired.forEach(this::removeEntry);
            left -= expired.size();
            removedUpTo += left > 0 ? 1 : 0;
        }
    }

    /** The keys of up to {@code limit} expired entries whose expiry is {@code second}, modulo {@link #WRAP_SECONDS}. */
    private List<String> expiredIn(long second, int limit) {
        String prefix = expiryKey(second, "");
        List<String> expired = new ArrayList<>();
        Iterator<Map.Entry<String, Bytes>> rest = map.from(prefix);
        while (rest.hasNext() && expired.size() < limit) {
            Map.Entry<String, Bytes> next = rest.next();
            if (!next.getKey().startsWith(prefix)) {
                break;
            }
            if (isExpired(next.getValue().longAt(0))) {
                expired.add(next.getKey().substring(prefix.length()));
            }
        }
        return expired;
    }

    private static String expiryKey(long second, String key) {
        return EXPIRY + (WRAP_SECONDS + second % WRAP_SECONDS) + key;
    }

    private @Nullable Bytes entry(String key) {
        Bytes stored = map.get(key);
        return stored == null || isExpired(Pair.expiryIn(stored)) ? null : stored;
    }

    private void putEntry(String key, Bytes value, int secondsToLive) {
        forgetExpiry(key);
        long expiry = secondsToLive == 0 ? 0 : second() + secondsToLive + 1;
        map.put(key, Pair.stored(expiry, now, value));
        if (expiry > 0) {
            map.put(
                    expiryKey(expiry, key),
                    Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(expiry).array()));
            expiries++;
        }
    }

    /** Removes an entry, and returns whether it existed and had not expired. */
    private boolean removeEntry(String key) {
        long expiry = forgetExpiry(key);
        boolean existed = map.remove(key);
        answers -= existed && key.startsWith(ANSWER) ? 1 : 0;
        return existed && !isExpired(expiry);
    }

    /** Removes the expiry key of the entry under {@code key}, and returns the entry's expiry time; 0 for never. */
    private long forgetExpiry(String key) {
        Bytes stored = expiries == 0 ? null : map.get(key);
        long expiry = stored == null ? 0 : Pair.expiryIn(stored);
        if (expiry > 0) {
            map.remove(expiryKey(expiry, key));
            expiries--;
        }
        return expiry;
    }

    @Nullable
    Pair get(String key) {
        Bytes stored = stored(key);
        return stored == null ? null : Pair.of(key, stored);
    }

    /** A key's expiry, version and value, encoded by {@link Pair#stored}; null if the key is absent or has expired. */
    @Nullable
    Bytes stored(String key) {
        return entry(VALUE + key);
    }

    /** Sets a value and returns its version. */
    long put(String key, Bytes value, int secondsToLive) {
        putEntry(VALUE + key, value, secondsToLive);
        return now;
    }

    /** Removes a key, and returns whether it existed and had not expired. */
    boolean remove(String key) {
        return removeEntry(VALUE + key);
    }

    /** The number of pairs. Some that have just expired may count. */
    int size() {
        return map.size() - answers - expiries - (hasVersions() ? 1 : 0);
    }

    /** The unexpired pairs from a key on, encoded by {@link Pair#stored}, without visiting those before it. */
    Iterator<Map.Entry<String, Bytes>> from(String first) {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(map.from(VALUE + first), 0), false)
                .filter(pair -> !isExpired(Pair.expiryIn(pair.getValue())))
                .map(pair -> Map.entry(pair.getKey().substring(1), pair.getValue()))
                .iterator();
    }

    /** The lists of pairs that clients read in parts. */
    ListedPairs lists() {
        return map;
    }

    /** Begins a listing of the unexpired pairs, encoded by {@link Pair#stored}, and returns its first part. */
    ListedPairs.Part beginList(long number) {
        long second = second();
        return map.begin(number, VALUE, stored -> Pair.expiryIn(stored) == 0 || Pair.expiryIn(stored) > second);
    }

    /** A lower bound for the next expiry: the second after the current one, or 0 if no entry has an expiry. */
    long nextExpiry() {
        return expiries == 0 ? 0 : second() + 1;
    }

    /** The digest of the write with this id, followed by its result; null if none is stored or it has expired. */
    @Nullable
    Bytes answer(String id) {
        Bytes answer = entry(answerKey(id));
        return answer == null ? null : Pair.valueIn(answer);
    }

    boolean hasRoomForAnswers() {
        return answers < MAX_ANSWERS;
    }

    void keepAnswer(String id, Bytes answer) {
        String key = answerKey(id);
        removeEntry(key);
        putEntry(key, answer, ANSWER_SECONDS);
        answers++;
    }

    private static String answerKey(String id) {
        return ANSWER + HexFormat.of().formatHex(Digest.ofShort(Bytes.utf8(id)).toByteArray());
    }
}
