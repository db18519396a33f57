package io.raftkit.examples.filelog;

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
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Keeps the log on the heap, and replaces one file at each sync. GZIP provides the checksum. */
public final class SimpleLog implements BlockingLog {
    private final Path directory;
    private final NavigableMap<Long, LogEntry> entries = new TreeMap<>();
    private Incarnation incarnation = new Incarnation(UUID.randomUUID()); // drawn once for each new log
    private HardState state = HardState.INITIAL; // term and vote
    private LogId base = LogId.ZERO; // the entry before the first
    private String owner = "";
    private Closeable lock = () -> {};

    public SimpleLog(Path directory) {
        this.directory = directory;
    }

    @Override
    public RecoveredLog recover(GroupId group, NodeId self) throws IOException {
        DurableFiles.createDirectories(directory);
        lock = DirectoryLock.take(directory.resolve("log.lock"));
        owner = group + "/" + self;
        Path file = directory.resolve("log.gz");
        if (!Files.notExists(file)) {
            try (var in = new GZIPInputStream(new ByteArrayInputStream(Files.readAllBytes(file)))) {
                load(new DataInputStream(new ByteArrayInputStream(in.readAllBytes())));
            } catch (IOException | CorruptRecordException e) {
                throw new StorageException(file + " is unreadable or damaged: " + e, e);
            }
        }
        sync(); // the node relies on everything that it finds
        RecoveredLog.Scan scan = new RecoveredLog.Scan(incarnation, base);
        scan.hardState(state);
        entries.values().forEach(scan::append);
        return scan.finish();
    }

    private void load(DataInputStream in) throws IOException, CorruptRecordException {
        if (!in.readUTF().equals(owner)) {
            throw new StorageException(directory + " belongs to another node: give " + owner + " its own directory");
        }
        incarnation = Incarnation.parse(in.readUTF());
        String vote = in.readUTF();
        state = new HardState(in.readLong(), vote.isEmpty() ? null : NodeId.of(vote));
        base = new LogId(in.readLong(), in.readLong());
        while (in.available() > 0) {
            append(List.of(LogEntry.parse(Bytes.wrap(in.readNBytes(in.readInt())))));
        }
    }

    @Override
    public void sync() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(new GZIPOutputStream(bytes))) {
            out.writeUTF(owner);
            out.writeUTF(incarnation.toString());
            out.writeUTF(Objects.toString(state.votedFor(), ""));
            out.writeLong(state.term());
            out.writeLong(base.term());
            out.writeLong(base.index());
            for (LogEntry entry : entries.values()) {
                out.writeInt(entry.sizeBytes());
                entry.record().writeTo(out);
            }
        }
        DurableFiles.write(directory.resolve("log.gz"), Bytes.wrap(bytes.toByteArray())); // atomic
    }

    @Override
    public void hardState(HardState next) {
        state = next;
    }

    @Override
    public void append(List<LogEntry> more) {
        more.forEach(entry -> entries.put(entry.index(), entry));
    }

    @Override
    public void truncateAfter(long index) {
        entries.tailMap(index, false).clear();
    }

    @Override
    public void reset(LogId lastIncluded) {
        entries.clear();
        base = lastIncluded;
    }

    @Override
    public void compact(LogId upTo) {
        entries.headMap(upTo.index(), true).clear();
        base = upTo.index() > base.index() ? upTo : base;
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        List<LogEntry> found = new ArrayList<>();
        long bytes = 0;
        for (long index = after + 1; index <= upTo && entries.containsKey(index); index++) {
            bytes += entries.get(index).sizeBytes();
            if (bytes > maxBytes && !found.isEmpty()) {
                break;
            }
            found.add(entries.get(index));
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
