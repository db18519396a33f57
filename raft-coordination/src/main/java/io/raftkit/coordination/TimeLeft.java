package io.raftkit.coordination;

import io.raftkit.model.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * An upper bound on the remaining real time of a lease. The bound stays valid however late it is received.
 *
 * @param revision grows with each grant, extension and release of any lease; 0 if there is no such lease
 */
record TimeLeft(String name, long revision, long millis) {
    TimeLeft withMillis(long value) {
        return new TimeLeft(name, revision, value);
    }

    void writeTo(DataOutputStream target) throws IOException {
        target.writeUTF(name);
        target.writeLong(revision);
        target.writeLong(millis);
    }

    static TimeLeft read(DataInputStream source) throws IOException {
        return new TimeLeft(source.readUTF(), source.readLong(), source.readLong());
    }

    /** Reads up to the end of a message. */
    static List<TimeLeft> readAll(DataInputStream source) throws IOException {
        List<TimeLeft> all = new ArrayList<>();
        while (source.available() > 0) {
            all.add(read(source));
        }
        return all;
    }

    static List<TimeLeft> decodeAll(Bytes encoded) {
        try {
            return readAll(Messages.read(encoded));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
