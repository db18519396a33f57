package io.raftkit.bench.cluster;

import io.raftkit.consensus.Message;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.spi.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;

/** Commands, entries and messages for the benchmarks. Commands have {@value #COMMAND_BYTES} random bytes by default. */
public final class Samples {
    public static final int COMMAND_BYTES = 256;

    /** The most bytes that {@link #commands} prepares. Compressors look back less far at their usual levels. */
    private static final int DISTINCT_BYTES = 16 << 20;

    /** Limits the heap that short commands take. */
    private static final int MAX_DISTINCT = 1 << 16;

    private static final long SEED = 1;
    private static final long TIMESTAMP = 1_700_000_000_000L;

    private Samples() {}

    /** Always the same command. A benchmark of adapters uses {@link #commands}, because adapters may compress. */
    public static Bytes command() {
        return commands(1, COMMAND_BYTES).getFirst();
    }

    /** Distinct commands of {@code size} random bytes, to be used in turn: 16 MiB, or fewer if they are short. */
    public static List<Bytes> commands(int size) {
        return commands(MAX_DISTINCT, size);
    }

    /** Like {@link #commands(int)}, but at most {@code limit} commands, and at least one. */
    public static List<Bytes> commands(int limit, int size) {
        SplittableRandom random = new SplittableRandom(SEED);
        List<Bytes> commands = new ArrayList<>();
        do {
            byte[] bytes = new byte[size];
            random.nextBytes(bytes);
            commands.add(Bytes.wrap(bytes));
        } while (commands.size() < limit && (long) commands.size() * size < DISTINCT_BYTES);
        return commands;
    }

    public static LogEntry entry(LogId id, Bytes command) {
        return LogEntry.of(id, EntryType.COMMAND, TIMESTAMP, command);
    }

    /** {@code count} entries of one term that follow {@code previous}. Their indexes select the commands in turn. */
    public static List<LogEntry> entriesAfter(LogId previous, int count, List<Bytes> commands) {
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 1; i <= count; i++) {
            long index = previous.index() + i;
            entries.add(entry(new LogId(previous.term(), index), commands.get((int) (index % commands.size()))));
        }
        return entries;
    }

    /** An AppendEntries message with {@code count} entries. */
    public static Envelope appendEntries(int count) {
        LogId previous = new LogId(7, 1_000_000);
        List<LogEntry> entries = entriesAfter(previous, count, commands(count, COMMAND_BYTES));
        return envelope(new Message.AppendEntries(previous.term(), 42, previous, entries, previous.index()));
    }

    /** A successful response to an AppendEntries message. */
    public static Envelope appendEntriesResponse() {
        LogId match = new LogId(7, 1_000_001);
        return envelope(new Message.AppendEntriesResponse(
                match.term(), 42, true, match, 1_000_000, new Incarnation(new UUID(3, 4))));
    }

    private static Envelope envelope(Message message) {
        return new Envelope(GroupId.DEFAULT, new ClusterId(new UUID(1, 2)), message);
    }
}
