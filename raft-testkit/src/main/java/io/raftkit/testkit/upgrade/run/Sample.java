package io.raftkit.testkit.upgrade.run;

import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.upgrade.run.Journal.Answer;
import io.raftkit.testkit.upgrade.run.Journal.Effect;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A recording of one application version: its log and snapshot, and the results and answers that it returned.
 * FORMATS.md describes the file.
 */
public record Sample(
        int version,
        List<LogEntry> log,
        SnapshotMetadata metadata,
        Bytes snapshot,
        List<Effect> effects,
        List<Answer> answers,
        List<NextTimer> timers) {
    private static final String HEADING = "RaftKit upgrade sample 1";

    /** Creates a sample from the journal, and from the log and last snapshot of the stopped node {@code n1}. */
    static Sample of(int version, Servers servers, Journal journal) {
        try (MemoryLogStore log = servers.log(Servers.FOUNDERS.getFirst())) {
            long lastIndex = open(servers, Servers.FOUNDERS.getFirst()).lastIndex();
            Snapshot latest = log.snapshots().latest().orElseThrow();
            Bytes state = Bytes.wrap(log.snapshots().open(latest).readAllBytes());
            return new Sample(
                    version,
                    log.read(0, lastIndex, Long.MAX_VALUE),
                    latest.metadata(),
                    state,
                    journal.effects(),
                    journal.answers(),
                    journal.timers());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RecoveredLog open(Servers servers, NodeId id) {
        return servers.log(id)
                .recover(new LogStore.Context(
                        GroupId.DEFAULT, id, servers.loops().open("disk")));
    }

    /**
     * Writes the recorded log, and the snapshot if {@code hasSnapshot}, to the empty stores of the initial members.
     * Adds the recorded results, answers and timers to the empty {@code journal}.
     */
    void fill(Servers servers, Journal journal, boolean hasSnapshot) {
        LogEntry last = log.getLast();
        for (NodeId id : Servers.FOUNDERS) {
            open(servers, id);
            try (MemoryLogStore store = servers.log(id);
                    SnapshotStore.Writer writer = store.snapshots().begin(metadata)) {
                var _ = store.write(new LogWrite(new HardState(last.term(), null), LogWrite.NO_TRUNCATION, log));
                if (hasSnapshot) {
                    snapshot.writeTo(writer.output());
                    writer.commit();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        journal.advanceTo(last.index());
        effects.forEach(journal::add);
        answers.forEach(journal::add);
        timers.forEach(timer -> journal.add(timer, false));
    }

    /**
     * A stand-in for the recorded version, which draws its commands and queries from the recorded ones. It has no state
     * machine, so no node can run it.
     */
    Version clients() {
        return new Version(
                version,
                directory -> {
                    throw new IllegalStateException("a recorded sample can only act as a client, not as a server");
                },
                random -> effects.get(random.nextInt(effects.size())).command(),
                random -> answers.get(random.nextInt(answers.size())).query());
    }

    /** Writes this sample to a new file; fails if the file exists. */
    public void writeTo(Path file) throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEADING, line("version", version)));
        log.forEach(entry -> lines.add(line("entry", entry.record())));
        lines.add(line("snapshot", metadata.lastIncluded().index(), metadata.configurationIndex(), snapshot));
        effects.forEach(
                each -> lines.add(line("effect", each.index(), each.versionInForce(), each.command(), each.outputs())));
        answers.forEach(each -> lines.add(line("answer", each.query(), each.outputs())));
        for (NextTimer each : timers) {
            TimedCommand<Bytes> timer = each.timer();
            if (timer != null) {
                lines.add(line("timer", each.index(), timer.dueAt(), timer.command()));
            }
        }
        lines.add(checksum(lines));
        Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        Files.write(file, lines, StandardOpenOption.CREATE_NEW);
    }

    private static String line(Object... fields) {
        return Stream.of(fields)
                .flatMap(field -> field instanceof List<?> list ? list.stream() : Stream.of(field))
                .map(field -> field instanceof Bytes bytes
                        ? Base64.getEncoder().encodeToString(bytes.toByteArray())
                        : field.toString())
                .collect(Collectors.joining(","));
    }

    /** Computes the checksum line. Line endings are excluded, because Git may change them. */
    private static String checksum(List<String> lines) {
        CRC32C checksum = new CRC32C();
        lines.forEach(line -> Bytes.utf8(line).update(checksum));
        return line("checksum", checksum.getValue());
    }

    public static Sample readFrom(Path file) throws IOException {
        List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        if (lines.isEmpty() || !lines.getFirst().equals(HEADING)) {
            throw new IOException(
                    file + " is no sample file: Application.record did not write it, or a later RaftKit version did");
        }
        if (!lines.getLast().equals(checksum(lines.subList(0, lines.size() - 1)))) {
            throw new IOException(file + " has changed since it was recorded: restore it from your repository");
        }
        int version = Integer.parseInt(rows(lines, "version").getFirst()[1]);
        String node = "the recorded version " + version;
        List<LogEntry> log = new ArrayList<>();
        for (String[] row : rows(lines, "entry")) {
            try {
                log.add(LogEntry.parse(bytes(row[1])));
            } catch (CorruptRecordException e) {
                throw new IOException(file + " has an entry that this version of RaftKit cannot read", e);
            }
        }
        String[] snapshot = rows(lines, "snapshot").getFirst();
        LogEntry last = log.get(Integer.parseInt(snapshot[1]) - 1);
        LogEntry configuration = log.get(Integer.parseInt(snapshot[2]) - 1);
        return new Sample(
                version,
                log,
                new SnapshotMetadata(
                        last.id(),
                        configuration.index(),
                        Configuration.decode(configuration.payload()),
                        last.timestamp()),
                bytes(snapshot[3]),
                rows(lines, "effect").stream()
                        .map(row -> new Effect(
                                node, Long.parseLong(row[1]), Integer.parseInt(row[2]), bytes(row[3]), rest(row, 4)))
                        .toList(),
                rows(lines, "answer").stream()
                        .map(row -> new Answer(node, bytes(row[1]), rest(row, 2)))
                        .toList(),
                rows(lines, "timer").stream()
                        .map(row -> new NextTimer(
                                node,
                                Long.parseLong(row[1]),
                                new TimedCommand<>(Long.parseLong(row[2]), bytes(row[3]))))
                        .toList());
    }

    private static List<String[]> rows(List<String> lines, String kind) {
        return lines.stream()
                .filter(line -> line.startsWith(kind + ","))
                .map(line -> line.split(",", -1))
                .toList();
    }

    private static List<Bytes> rest(String[] row, int from) {
        return Stream.of(row).skip(from).map(Sample::bytes).toList();
    }

    private static Bytes bytes(String field) {
        return Bytes.wrap(Base64.getDecoder().decode(field));
    }
}
