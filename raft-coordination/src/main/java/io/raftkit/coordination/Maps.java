package io.raftkit.coordination;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The entries of all {@link ReplicatedMap}s, in one immutable map. Each command first removes the entries that have
 * expired by its log timestamp.
 */
record Maps(PersistentMap<Key, Value> values, PersistentMap<Due, Boolean> due) {
    static final Maps EMPTY = new Maps(PersistentMap.empty(), PersistentMap.empty());

    /** Timers are rounded up to a multiple of this, so that one log entry expires many values. */
    private static final long TIMER_STEP_MILLIS = 100;

    record Key(String map, String name) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::map).thenComparing(Key::name);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * A value.
     *
     * @param expiresAt the log timestamp at which the value expires, in milliseconds since 1970; 0 if it does not
     *     expire
     */
    record Value(Bytes bytes, long expiresAt) {}

    record Due(long at, Key key) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return at == other.at ? key.compareTo(other.key) : Long.compare(at, other.at);
        }
    }

    /** Returns the maps with a new value, or without the key if {@code value} is null. */
    Maps with(Key key, @Nullable Value value) {
        Value former = values.get(key);
        PersistentMap<Due, Boolean> changed =
                former == null || former.expiresAt == 0 ? due : due.without(new Due(former.expiresAt, key));
        if (value == null) {
            return new Maps(values.without(key), changed);
        }
        return new Maps(
                values.with(key, value),
                value.expiresAt == 0 ? changed : changed.with(new Due(value.expiresAt, key), true));
    }

    /** Returns the maps without the entries that have expired, and publishes an event for each removal. */
    Maps expire(ApplyContext context) {
        Maps left = this;
        for (Map.Entry<Due, Boolean> next : due) {
            if (next.getKey().at > context.timestamp()) {
                break;
            }
            left = left.with(next.getKey().key, null);
            context.publish(Messages.changed(next.getKey().key, null));
        }
        return left;
    }

    Optional<TimedCommand<Bytes>> nextTimer() {
        if (due.size() == 0) {
            return Optional.empty();
        }
        long at = due.iterator().next().getKey().at;
        long roundedUp = Math.max(at, at + Math.floorMod(-at, TIMER_STEP_MILLIS)); // the sum may overflow
        return Optional.of(new TimedCommand<>(roundedUp, Messages.expire()));
    }

    /** Milliseconds until the next entry expires; 0 if none will. */
    long untilNextExpiry(long timestamp) {
        return due.size() == 0 ? 0 : Math.max(1, due.iterator().next().getKey().at - timestamp);
    }

    /** The entries of a map: names, expiry times and values. */
    Bytes entries(String map) {
        return Messages.write(target -> {
            for (Map.Entry<Key, Value> entry : values.from(new Key(map, ""))) {
                if (!entry.getKey().map.equals(map)) {
                    break;
                }
                target.writeUTF(entry.getKey().name);
                write(entry.getValue(), target);
            }
        });
    }

    static void write(Value value, DataOutputStream target) throws IOException {
        target.writeLong(value.expiresAt);
        Messages.writeBytes(target, value.bytes);
    }

    static Value readValue(DataInputStream source) throws IOException {
        long expiresAt = source.readLong();
        return new Value(Messages.readBytes(source), expiresAt);
    }

    void writeTo(DataOutputStream target) throws IOException {
        target.writeInt(values.size());
        for (Map.Entry<Key, Value> entry : values) {
            target.writeUTF(entry.getKey().map);
            target.writeUTF(entry.getKey().name);
            write(entry.getValue(), target);
        }
    }

    static Maps read(DataInputStream source) throws IOException {
        Maps read = EMPTY;
        for (int left = source.readInt(); left > 0; left--) {
            read = read.with(new Key(source.readUTF(), source.readUTF()), readValue(source));
        }
        return read;
    }
}
