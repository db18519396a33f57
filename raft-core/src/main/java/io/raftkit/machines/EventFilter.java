package io.raftkit.machines;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The events that a request waits for: those that begin with one of a few prefixes. A filter only saves work, so the
 * receiver must cope with further events, and a filter that would be too large accepts all.
 */
public final class EventFilter {
    public static final EventFilter ALL = new EventFilter(List.of(Bytes.EMPTY), 0);

    /** Limits the size of a request, the heap of a server, and the time to test an event. */
    private static final int MAX_BYTES = 4 << 10;

    /** Heap bytes of a prefix, besides its content. */
    private static final int OVERHEAD_BYTES = 32;

    private final List<Bytes> prefixes;
    private final int heapBytes;

    private EventFilter(List<Bytes> prefixes, int heapBytes) {
        this.prefixes = prefixes;
        this.heapBytes = heapBytes;
    }

    /** Returns {@link #ALL} if a prefix is empty, or if there are none or too many. */
    public static EventFilter of(Collection<Bytes> prefixes) {
        long bytes = 0;
        for (Bytes prefix : prefixes) {
            bytes += OVERHEAD_BYTES + (long) prefix.length();
            if (prefix.isEmpty() || bytes > MAX_BYTES) {
                return ALL;
            }
        }
        return bytes == 0 ? ALL : new EventFilter(List.copyOf(prefixes), (int) bytes);
    }

    public List<Bytes> prefixes() {
        return prefixes;
    }

    public int heapBytes() {
        return heapBytes;
    }

    public boolean isAll() {
        return heapBytes == 0;
    }

    public boolean accepts(Bytes event) {
        for (int i = 0; i < prefixes.size(); i++) {
            if (startsWith(event, prefixes.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Compares from the end, where names and numbers differ most often. */
    public static boolean startsWith(Bytes event, Bytes prefix) {
        if (event.length() < prefix.length()) {
            return false;
        }
        for (int at = prefix.length() - 1; at >= 0; at--) {
            if (event.at(at) != prefix.at(at)) {
                return false;
            }
        }
        return true;
    }

    /** Each prefix behind its length of four bytes. {@link #ALL} has no bytes. */
    public Bytes encode() {
        if (isAll()) {
            return Bytes.EMPTY;
        }
        ByteBuffer encoded = ByteBuffer.allocate(heapBytes);
        prefixes.forEach(prefix -> prefix.writeTo(encoded.putInt(prefix.length())));
        return Bytes.copyOf(encoded.flip());
    }

    /** Reads the result of {@link #encode}. Returns {@link #ALL} for any other bytes, which a later release may send. */
    public static EventFilter decode(Bytes encoded) {
        if (encoded.length() > MAX_BYTES) {
            return ALL;
        }
        List<Bytes> prefixes = new ArrayList<>();
        Bytes rest = Bytes.wrap(encoded.toByteArray()); // a waiting request must not keep a connection's buffer
        while (!rest.isEmpty()) {
            int length = rest.length() < Integer.BYTES ? -1 : rest.intAt(0);
            if (length < 0 || length > rest.length() - Integer.BYTES) {
                return ALL;
            }
            prefixes.add(rest.slice(Integer.BYTES, length));
            rest = rest.slice(Integer.BYTES + length);
        }
        return of(prefixes);
    }
}
