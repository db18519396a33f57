package io.raftkit.examples.server;

import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.storage.mapdb.MapDbLogStore;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The data of a server that was stopped, written without running it. */
final class StoppedServer {
    private StoppedServer() {}

    /** The empty log of a server that was started to join a cluster, but was never added. */
    static void writeEmpty(Path data, int id) {
        open(data, id, log -> {});
    }

    /** A log of a cluster of three: its configuration, then a write of {@code k<index>} in each entry of term 2. */
    static void write(Path data, int id, long cluster, int lastIndex) {
        open(data, id, log -> {
            write(log, LogWrite.NO_TRUNCATION, first(cluster));
            for (int index = 2; index <= lastIndex; index++) {
                write(log, LogWrite.NO_TRUNCATION, set(index, "v" + index));
            }
            // Another leader has replaced the last entry.
            write(log, lastIndex - 1L, set(lastIndex, "replaced"));
        });
    }

    private static void open(Path data, int id, Consumer<LogStore> action) {
        try (ServerDirectory directory = ServerDirectory.open(data, NodeId.of(Integer.toString(id)), false);
                ThreadEventLoops loops = new ThreadEventLoops();
                LogStore log = MapDbLogStore.open(directory.log())) {
            directory.claimFor(KeyValueStore.class.getName(), "", "");
            log.recover(new LogStore.Context(GroupId.DEFAULT, NodeId.of(Integer.toString(id)), loops.open("disk")));
            action.accept(log);
        }
    }

    private static void write(LogStore log, long truncateAfter, LogEntry entry) {
        log.write(new LogWrite(new HardState(2, null), truncateAfter, List.of(entry)))
                .toCompletableFuture()
                .join();
    }

    private static LogEntry first(long cluster) {
        List<Member> members = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> Member.joining(Endpoint.parse(id + "=127.0.0.1:600" + id), Suffrage.VOTER))
                .toList();
        Configuration configuration = new Configuration(new ClusterId(new UUID(cluster, cluster)), members);
        return LogEntry.of(new LogId(1, 1), EntryType.CONFIGURATION, 0, configuration.encode());
    }

    private static LogEntry set(int index, String value) {
        return LogEntry.of(new LogId(2, index), EntryType.COMMAND, 0, Commands.set("k" + index, Bytes.utf8(value)));
    }
}
