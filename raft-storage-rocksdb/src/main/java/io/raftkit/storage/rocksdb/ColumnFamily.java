package io.raftkit.storage.rocksdb;

import io.raftkit.model.Bytes;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from bytes to bytes in a {@link RocksDbState}. Keys are ordered as unsigned bytes. Keys and values are
 * copied, and may be empty. Reads see all earlier changes, committed or not.
 */
public final class ColumnFamily {
    private static final int LONGEST_NAME = 255;

    private final String name;
    private final Source source;

    /** The state that a family belongs to. */
    interface Source {
        /** The current content. */
        View view();

        /** Puts a value, or deletes the key if {@code value} is null. */
        default void change(String family, Bytes key, @Nullable Bytes value) {
            throw new UnsupportedOperationException("a frozen state cannot be changed");
        }
    }

    ColumnFamily(String name, Source source) {
        boolean isText = Bytes.utf8(name).toUtf8().equals(name) && name.indexOf(0) < 0;
        if (name.isEmpty() || name.length() > LONGEST_NAME || name.startsWith("raftkit.") || !isText) {
            throw new IllegalArgumentException("the name of a column family is a text of 1 to 255 characters that does"
                    + " not begin with 'raftkit.', not '" + name + "'");
        }
        this.name = name;
        this.source = source;
    }

    /** The value of a key; empty if there is none. */
    public Optional<Bytes> get(Bytes key) {
        return Optional.ofNullable(source.view().get(name, key.toByteArray()));
    }

    /** Sets the value of a key. Does not read the old one, so it is much cheaper than {@link #get}. */
    public void put(Bytes key, Bytes value) {
        source.change(name, key, Objects.requireNonNull(value, "value"));
    }

    /** Removes a key, if it exists. */
    public void delete(Bytes key) {
        source.change(name, key, null);
    }

    /** All entries. */
    public Range all() {
        return from(Bytes.EMPTY);
    }

    /** The entries whose key is {@code first} or greater. */
    public Range from(Bytes first) {
        return between(first, null);
    }

    /** The entries whose key is {@code first} or greater, and less than {@code end}. */
    public Range range(Bytes first, Bytes end) {
        return between(first, end.toByteArray());
    }

    /** The entries whose key begins with {@code prefix}. */
    public Range withPrefix(Bytes prefix) {
        int length = prefix.length();
        while (length > 0 && prefix.at(length - 1) == (byte) 0xFF) {
            length--;
        }
        if (length == 0) {
            return from(prefix);
        }
        byte[] end = prefix.slice(0, length).toByteArray();
        end[length - 1]++;
        return between(prefix, end);
    }

    private Range between(Bytes first, byte @Nullable [] end) {
        return new Range(name, source, new Span(first.toByteArray(), end, false));
    }

    @Override
    public String toString() {
        return name;
    }
}
