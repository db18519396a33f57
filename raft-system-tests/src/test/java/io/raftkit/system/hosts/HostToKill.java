package io.raftkit.system.hosts;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.LoggerFactory;

/**
 * A host on small segments, whose groups have no other member. One group is idle, some are busy, and others are created
 * and removed all the time. Prints each step, until it is killed or its input ends.
 */
public final class HostToKill {
    static final int COMMAND_BYTES = 400;
    static final String IDLE = "idle";

    private static final int SEGMENT_BYTES = 16 << 10;
    private static final List<String> BUSY = List.of("busy-1", "busy-2", "busy-3");
    private static final Endpoint SELF = Endpoint.parse("n1=memory");

    private HostToKill() {}

    /** The arguments are the directory, and a number that no earlier process had. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        ((Logger) LoggerFactory.getLogger("io.raftkit")).setLevel(Level.OFF);
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        say("opening");
        RaftHost host = RaftHost.builder()
                .id(SELF.id())
                .address(SELF.address())
                .directory(directory)
                .log(MapDbSharedLog.open(
                        directory.resolve("log"), MapDbOptions.defaults().withSegmentBytes(SEGMENT_BYTES)))
                .transport(new MemoryNetwork().transport(SELF.id()))
                .config(RaftConfig.builder()
                        .heartbeatInterval(Duration.ofMillis(10))
                        .electionTimeout(Duration.ofSeconds(1))
                        .requestTimeout(Duration.ofMinutes(2))
                        .snapshotEntries(20)
                        .trailingEntries(5)
                        .build())
                .start();
        Map<String, Long> counts = new TreeMap<>();
        host.stored().forEach(group -> start(host, group.toString()));
        host.nodes().forEach((group, node) -> counts.put(group.toString(), count(node)));
        counts.forEach((group, count) -> say("has " + group + " " + count));
        say("open");
        if (counts.getOrDefault(IDLE, 0L) == 0) {
            write(host, IDLE, 1, 1);
        }
        BUSY.forEach(group -> run(() -> write(host, group, counts.getOrDefault(group, 0L) + 1, Long.MAX_VALUE)));
        run(() -> {
            counts.keySet().stream().filter(group -> group.startsWith("brief")).forEach(group -> remove(host, group));
            for (int i = 0; ; i++) {
                String group = "brief-" + arguments[1] + "-" + i;
                write(host, group, 1, 3);
                remove(host, group);
            }
        });
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }

    private static void run(Runnable work) {
        new Thread(work).start();
    }

    private static RaftNode start(RaftHost host, String group) {
        return host.group(group)
                .members(List.of(SELF))
                .stateMachine(new Sequence())
                .start();
    }

    private static long count(RaftNode node) {
        Eventually.holds("a leader", () -> node.health().isReady());
        return node.query(Bytes.EMPTY).join().asByteBuffer().getLong();
    }

    private static void write(RaftHost host, String group, long first, long last) {
        RaftNode node = host.node(GroupId.of(group)).orElseGet(() -> start(host, group));
        Eventually.holds("a leader", () -> node.health().isReady());
        for (long number = first; number <= last; number++) {
            node.propose(Bytes.wrap(
                            ByteBuffer.allocate(COMMAND_BYTES).putLong(number).array()))
                    .join();
            say("wrote " + group + " " + number);
        }
    }

    private static void remove(RaftHost host, String group) {
        say("removing " + group);
        host.remove(GroupId.of(group));
        say("removed " + group);
    }

    /** The full stop shows that the line is complete. */
    private static void say(String line) {
        System.out.println(line + " .");
    }

    /** Counts its commands, and fails unless each begins with its number. */
    private static final class Sequence implements StateMachine {
        private long count;

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            long number = command.asByteBuffer().getLong();
            if (number != ++count) {
                throw new IllegalStateException("command " + number + " is applied in place of " + count);
            }
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(count).array());
        }

        @Override
        public Capture capture() {
            Bytes state = query(Bytes.EMPTY);
            return target -> target.write(state.toByteArray());
        }

        @Override
        public void restore(InputStream source) throws IOException {
            count = new DataInputStream(source).readLong();
        }
    }
}
