package io.raftkit.system.steady;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.util.internal.PlatformDependent;
import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.server.RaftServer;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Main class of a server that answers each line of its input with one line about itself, and ends with its input. */
final class ObservedServer {
    enum Request {
        /** The use of each {@link Resource}, separated by spaces. */
        USAGE,
        /** The kinds of alarms since the last such request, each with its latest text, separated by tabs. */
        ALARMS,
        /** The id of the leader that the server knows. */
        LEADER,
        /** The index of the last applied entry. */
        APPLIED,
        /** The summary of the server's own replica. */
        STATE,
        /** Opens a session that is never closed, and so expires after the server is killed. */
        OPEN_SESSION
    }

    private static final long WATCH_MILLIS = 100;

    private final RaftServer server;
    private final Path directory;
    private final Map<String, String> alarms = new TreeMap<>();

    private ObservedServer(RaftServer server, Path directory) {
        this.server = server;
        this.directory = directory;
    }

    /** Arguments: the data directory, then the flags of the server. */
    public static void main(String[] arguments) {
        PrintStream answers = System.out;
        System.setOut(System.err);
        Path directory = Path.of(arguments[0]);
        try (BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            RaftServer server = RaftServer.builder()
                    .directory(directory)
                    .stateMachine(new Slots())
                    // Buffers fit the small heap, and the sawtooth of the log is too low to hide a leak.
                    .set("logTailBytes", "2MiB")
                    .set("segmentBytes", "4MiB")
                    .set("snapshotEntries", "20000")
                    .arguments(Arrays.copyOfRange(arguments, 1, arguments.length))
                    .start();
            ObservedServer observed = new ObservedServer(server, directory);
            Future<?> watch = Executors.newSingleThreadScheduledExecutor()
                    .scheduleWithFixedDelay(observed::collectAlarms, 0, WATCH_MILLIS, TimeUnit.MILLISECONDS);
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                if (watch.isDone()) {
                    watch.get(); // throws its failure
                }
                answers.println(observed.answer(Request.valueOf(line)).replace('\n', ' '));
            }
        } catch (Exception | Error e) {
            e.printStackTrace(System.err);
        }
        Runtime.getRuntime().halt(1);
    }

    private String answer(Request request) {
        RaftNode node = server.node();
        return switch (request) {
            case USAGE ->
                Stream.of(Resource.values())
                        .map(each -> String.valueOf(use(each)))
                        .collect(Collectors.joining(" "));
            case ALARMS -> takeAlarms();
            case LEADER -> String.valueOf(node.status().leader());
            case APPLIED -> String.valueOf(node.status().lastApplied());
            case STATE -> node.query(Bytes.EMPTY, Consistency.LOCAL).join().toUtf8();
            case OPEN_SESSION ->
                String.valueOf(Session.open(node, Duration.ofSeconds(10)).join().id());
        };
    }

    private synchronized void collectAlarms() {
        NodeHealth health = server.node().health();
        if (health.cause() != NodeHealth.Cause.NONE) {
            alarms.put(health.cause().name(), health.reason());
        }
        server.risks().stream()
                .filter(risk -> risk.kind().isAlarm())
                .forEach(risk -> alarms.put(risk.kind().name(), risk.description()));
    }

    private synchronized String takeAlarms() {
        collectAlarms();
        String all = alarms.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining("\t"));
        alarms.clear();
        return all;
    }

    private long use(Resource resource) {
        return switch (resource) {
            case HEAP -> liveHeap() / 1024;
            case DIRECT -> directMemory() / 1024;
            case THREADS -> ManagementFactory.getThreadMXBean().getThreadCount();
            case DESCRIPTORS ->
                ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount();
            case DISK -> size(directory.toFile()) / 1024;
        };
    }

    private static long liveHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .flatMap(pool -> Stream.ofNullable(pool.getCollectionUsage()))
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }

    /** Netty may allocate past the JDK's counter, and then has its own. */
    private static long directMemory() {
        return Math.max(0, PlatformDependent.usedDirectMemory())
                + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum();
    }

    /** Unlike {@code Files.walk}, this does not fail if the server deletes a file meanwhile. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(ObservedServer::size).sum();
    }
}
