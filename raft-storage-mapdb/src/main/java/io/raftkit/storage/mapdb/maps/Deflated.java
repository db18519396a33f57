package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.serializer.GroupSerializer;
import org.mapdb.serializer.GroupSerializerObjectArray;
import org.mapdb.serializer.SerializerCompressionDeflateWrapper;

/**
 * Replaces MapDB's Deflate serializer, with the same format. MapDB's own implementation reads beyond the end of the
 * compressed bytes, and fails.
 */
final class Deflated<T> extends GroupSerializerObjectArray<T> {
    private final SerializerCompressionDeflateWrapper<T> wrapper;
    private final GroupSerializer<T> wrapped;

    Deflated(SerializerCompressionDeflateWrapper<T> wrapper) {
        this.wrapper = wrapper;
        this.wrapped = Internals.wrappedBy(wrapper);
    }

    @Override
    public void serialize(DataOutput2 output, T value) throws IOException {
        wrapper.serialize(output, value);
    }

    @Override
    public void valueArraySerialize(DataOutput2 output, Object values) throws IOException {
        wrapper.valueArraySerialize(output, wrapped.valueArrayFromArray((Object[]) values));
    }

    @Override
    public T deserialize(DataInput2 input, int bytes) throws IOException {
        int length = input.unpackInt() - 1;
        return length < 0
                ? wrapped.deserialize(input, bytes > 0 ? bytes - 1 : bytes)
                : wrapped.deserialize(inflate(input, length), length);
    }

    @Override
    public Object[] valueArrayDeserialize(DataInput2 input, int size) throws IOException {
        if (size == 0) {
            return new Object[0];
        }
        int length = input.unpackInt() - 1;
        return wrapped.valueArrayToArray(
                wrapped.valueArrayDeserialize(length < 0 ? input : inflate(input, length), size));
    }

    private DataInput2 inflate(DataInput2 input, int length) throws IOException {
        byte[] record = input.internalByteArray();
        // One spare byte of output space makes the inflater continue past the data and read the trailing checksum.
        byte[] inflated = new byte[length + 1];
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(record, input.getPos(), record.length - input.getPos());
            if (inflater.inflate(inflated) == 0 && inflater.needsDictionary()) {
                inflater.setDictionary(Internals.dictionary(wrapper));
                inflater.inflate(inflated);
            }
            if (!inflater.finished()) {
                throw new IOException(
                        "a corrupt compressed value does not end at its recorded length of " + length + " bytes");
            }
            input.setPos(record.length - inflater.getRemaining());
            return new DataInput2.ByteArray(inflated);
        } catch (DataFormatException e) {
            throw new IOException("a compressed value cannot be read: " + e.getMessage(), e);
        } finally {
            inflater.end();
        }
    }

    @Override
    public boolean equals(T first, T second) {
        return wrapped.equals(first, second);
    }

    @Override
    public int hashCode(T value, int seed) {
        return wrapped.hashCode(value, seed);
    }

    @Override
    public int compare(T first, T second) {
        return wrapped.compare(first, second);
    }

    @Override
    public boolean isTrusted() {
        return wrapper.isTrusted();
    }
}
