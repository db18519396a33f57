package io.raftkit.examples.filelog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NoSpaceException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An example of a log store: one file, to which every write appends records. {@link BlockingLogStore} queues the writes
 * and calls this class on the node's event loop for disk I/O.
 *
 * <pre>
 *    0  int    length  of the whole record
 *    4  int    crc32c  of the offset in the file (long) and the rest of the record
 *    8  long   synced  length of the file that was durable when the record was written
 *   16  byte   kind    I identity, H term and vote, T truncation, E entry, R reset, S synced
 *   17  bytes  content
 * </pre>
 *
 * <p>A crash may leave a partial write after the last sync, so recovery truncates the file at the first unreadable
 * record. If a later record proves by {@code synced} that the unreadable one was durable, the file is damaged, and
 * recovery fails. {@link #close} appends a record so that this also protects the last entries.
 *
 * <p>Recovery writes the whole log to a new file. If the previous process has ended because a sync failed, the
 * operating system may have data in memory that is not on the disk, and no later sync writes it.
 */
public final class FileLog implements BlockingLog {
    private static final int HEADER_BYTES = 17;
    private static final long MAX_READ_BYTES = 1 << 20;

    private final Path directory;
    private final Path file;

    /** The file offset of each entry; the entry with index {@code i} is at {@code i - base.index() - 1}. */
    private final List<Long> offsets = new ArrayList<>();

    private LogId base = LogId.ZERO;
    private HardState hardState = HardState.INITIAL;
    private String identity = "";
    private long end;
    private long synced;
    private @Nullable DirectoryLock lock;
    private @Nullable FileChannel channel;
    private @Nullable FileChannel copy;

    private FileLog(Path directory) {
        this.directory = directory;
        this.file = directory.resolve("log");
    }

    /** Creates a store in {@code directory}, which must exist. */
    public static LogStore open(Path directory) {
        return new BlockingLogStore(new FileLog(directory));
    }

    @Override
    public RecoveredLog recover(GroupId group, NodeId self) throws IOException {
        lock = DirectoryLock.take(directory.resolve("lock"));
        String owner = group + "\n" + self + "\n";
        if (Files.exists(file)) {
            channel = FileChannel.open(file, READ, WRITE);
        } else {
            identity = owner + UUID.randomUUID();
            rewrite(LogId.ZERO);
        }
        RecoveredLog recovered = scan(owner).finish();
        rewrite(base);
        return recovered;
    }

    private RecoveredLog.Scan scan(String owner) throws IOException {
        Bytes first = record(0);
        if (first == null || first.at(16) != 'I') {
            throw damaged(0);
        }
        identity = first.slice(HEADER_BYTES).toUtf8();
        if (!identity.startsWith(owner)) {
            throw new StorageException(
                    file + " belongs to another node or group: " + String.join(" ", identity.split("\n", -1)));
        }
        var scan = new RecoveredLog.Scan(Incarnation.parse(identity.substring(owner.length())), LogId.ZERO);
        end = first.length();
        Bytes record = record(end);
        while (record != null) {
            replay(record, scan);
            end += record.length();
            record = record(end);
        }
        truncateTail();
        return scan;
    }

    private void replay(Bytes record, RecoveredLog.Scan scan) throws IOException {
        Bytes content = record.slice(HEADER_BYTES);
        switch (record.at(16)) {
            case 'H' -> {
                Bytes vote = content.slice(Long.BYTES);
                hardState = new HardState(content.longAt(0), vote.isEmpty() ? null : NodeId.of(vote.toUtf8()));
                scan.hardState(hardState);
            }
            case 'T' -> {
                dropAfter(content.longAt(0));
                scan.truncateAfter(content.longAt(0));
            }
            case 'E' -> {
                offsets.add(end);
                scan.append(entry(content));
            }
            case 'R' -> {
                offsets.clear();
                base = new LogId(content.longAt(0), content.longAt(Long.BYTES));
                scan.reset(base);
            }
            case 'S' -> {}
            default -> throw new StorageException(file + " was written by a newer version");
        }
    }

    /** The record at an offset; null if there is no valid one. */
    private @Nullable Bytes record(long at) throws IOException {
        Bytes header = bytes(at, HEADER_BYTES);
        int length = header.length() < HEADER_BYTES ? 0 : header.intAt(0);
        if (length < HEADER_BYTES || length > channel().size() - at) {
            return null;
        }
        Bytes record = bytes(at, length);
        return record.intAt(4) == checksum(at, record.asByteBuffer()) ? record : null;
    }

    private Bytes bytes(long at, int count) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(count);
        int read = 0;
        while (buffer.hasRemaining() && read >= 0) {
            read = channel().read(buffer, at + buffer.position());
        }
        return Bytes.wrap(buffer.array(), 0, buffer.position());
    }

    private static int checksum(long at, ByteBuffer record) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, at));
        crc.update(record.slice(8, record.limit() - 8));
        return (int) crc.getValue();
    }

    /** Truncates a partial write, so that none of its bytes can follow new records. */
    private void truncateTail() throws IOException {
        for (long at = end + 1; at < channel().size(); at++) {
            Bytes later = record(at);
            if (later != null && later.longAt(8) > end) {
                throw damaged(end);
            }
        }
        channel().truncate(end);
        channel().force(false);
        DurableFiles.syncDirectory(directory);
        synced = end;
    }

    private StorageException damaged(long at) {
        return new StorageException(file + " is damaged at byte " + at + ", in data that was durable. Give the node an"
                + " empty directory and re-add it as a learner. Restore a copy only if it was made after the node last"
                + " stopped");
    }

    @Override
    public void hardState(HardState state) throws IOException {
        NodeId candidate = state.votedFor();
        byte[] vote = candidate == null ? new byte[0] : candidate.toString().getBytes(UTF_8);
        write(newRecord('H', Long.BYTES + vote.length).putLong(state.term()).put(vote));
        hardState = state;
    }

    @Override
    public void truncateAfter(long index) throws IOException {
        write(newRecord('T', Long.BYTES).putLong(index));
        dropAfter(index);
    }

    private void dropAfter(long index) {
        offsets.subList((int) (index - base.index()), offsets.size()).clear();
    }

    @Override
    public void append(List<LogEntry> entries) throws IOException {
        long start = end;
        int count = offsets.size();
        try {
            for (LogEntry entry : entries) {
                ByteBuffer record = newRecord('E', entry.sizeBytes());
                entry.writeTo(record);
                write(record);
                offsets.add(end - record.capacity());
            }
        } catch (NoSpaceException e) {
            channel().truncate(start);
            end = start;
            offsets.subList(count, offsets.size()).clear();
            throw e;
        }
    }

    @Override
    public void reset(LogId lastIncluded) throws IOException {
        write(newRecord('R', 2 * Long.BYTES).putLong(lastIncluded.term()).putLong(lastIncluded.index()));
        offsets.clear();
        base = lastIncluded;
    }

    /** Allocates a record, with its length and kind set, and positioned at its content. */
    private static ByteBuffer newRecord(char kind, int contentBytes) {
        ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + contentBytes);
        return record.putInt(record.capacity()).position(16).put((byte) kind);
    }

    /**
     * Appends a record. If the file cannot grow, it is left as it was, and the store tries again later. The cause is
     * usually a full disk, which Java reports only in a localized message.
     */
    private void write(ByteBuffer record) throws IOException {
        record.rewind().putLong(8, synced).putInt(4, checksum(end, record));
        try {
            while (record.hasRemaining()) {
                var _ = channel().write(record, end + record.position());
            }
        } catch (IOException e) {
            channel().truncate(end);
            throw new NoSpaceException(file + ": " + e.getMessage(), e);
        }
        end += record.capacity();
    }

    /** Rewrites the file without the entries up to {@code upTo}, but only if that drops more than half of its bytes. */
    @Override
    public void compact(LogId upTo) throws IOException {
        int count = (int) (upTo.index() - base.index());
        long kept = count < offsets.size() ? offsets.get(count) : end;
        if (kept > end / 2) {
            long durable = synced;
            try {
                rewrite(upTo);
            } catch (NoSpaceException e) {
                close(copy);
                Files.delete(directory.resolve("log.new"));
                synced = durable;
                throw e;
            }
        }
    }

    /** Writes a new file without the entries up to {@code newBase}, and renames it when it is durable. */
    private void rewrite(LogId newBase) throws IOException {
        synced = 0;
        FileLog fresh = new FileLog(directory);
        Path temporary = directory.resolve("log.new");
        copy = FileChannel.open(temporary, CREATE, TRUNCATE_EXISTING, READ, WRITE);
        fresh.channel = copy;
        byte[] owner = identity.getBytes(UTF_8);
        fresh.write(newRecord('I', owner.length).put(owner));
        fresh.hardState(hardState);
        fresh.reset(newBase);
        long last = base.index() + offsets.size();
        for (long index = newBase.index(); index < last; index = fresh.base.index() + fresh.offsets.size()) {
            fresh.append(read(index, last, MAX_READ_BYTES));
        }
        fresh.seal();
        close(copy); // Windows neither renames nor replaces an open file
        close(channel);
        DurableFiles.rename(temporary, file);
        channel = FileChannel.open(file, READ, WRITE);
        base = fresh.base;
        offsets.clear();
        offsets.addAll(fresh.offsets);
        end = fresh.end;
        synced = fresh.synced;
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) throws IOException {
        List<LogEntry> found = new ArrayList<>();
        long last = Math.min(upTo, base.index() + offsets.size());
        long bytes = 0;
        for (long index = after + 1; after >= base.index() && index <= last; index++) {
            Bytes record = record(offsets.get((int) (index - base.index() - 1)));
            if (record == null) {
                throw new StorageException("entry " + index + " in " + file + " is damaged");
            }
            LogEntry entry = entry(record.slice(HEADER_BYTES));
            bytes += entry.sizeBytes();
            if (bytes > maxBytes && !found.isEmpty()) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    private static LogEntry entry(Bytes record) throws IOException {
        try {
            return LogEntry.parse(record);
        } catch (CorruptRecordException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void sync() throws IOException {
        if (lock != null) {
            lock.renew();
        }
        synced = 0;
        channel().force(false);
        synced = end;
    }

    private FileChannel channel() throws IOException {
        if (channel == null) {
            throw new IOException(file + " is not open");
        }
        return channel;
    }

    /** Closes the file. If all records are synced, first appends a record that marks them as durable. */
    @Override
    public void close() throws IOException {
        try {
            if (channel != null && synced == end && end > 0) {
                seal();
            }
        } catch (NoSpaceException e) {
            // The log is complete without the final 'S' record.
        } finally {
            close(channel);
            close(copy);
            close(lock);
        }
    }

    private void seal() throws IOException {
        sync();
        write(newRecord('S', 0));
        sync();
    }

    private static void close(@Nullable Closeable opened) throws IOException {
        if (opened != null) {
            opened.close();
        }
    }
}
