package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.FreePorts;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.ReadLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three servers of a key-value store, each in its own process, on loopback. */
public final class ServerProcesses implements AutoCloseable {
    private static final int SERVERS = 3;
    private static final int START_SECONDS = 60;
    private static final int PAUSE_MILLIS = 200;

    private final Path directory;
    private final Supplier<ClientProtocol> protocol;

    /** The ports for clients, then those for the other servers. */
    private final List<Integer> ports = FreePorts.onLoopback(2 * SERVERS);

    private final List<Process> processes = new ArrayList<>();
    private final Thread onExit = new Thread(this::kill);

    private ServerProcesses(Path directory, Supplier<ClientProtocol> protocol) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.protocol = protocol;
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /** Starts RaftKit's example server. */
    public static ServerProcesses raftKit(Path jar, String heap, Path directory) throws IOException {
        ServerProcesses servers = new ServerProcesses(directory, HttpProtocol::new);
        String members = IntStream.range(0, SERVERS)
                .mapToObj(i -> "\"%1$d\": {\"id\": %1$d, \"addr\": \":%2$d\", \"http\": \":%3$d\"}"
                        .formatted(i + 1, servers.peerPort(i), servers.ports.get(i)))
                .collect(Collectors.joining(", ", "{", "}"));
        Path file = Files.writeString(directory.resolve("cluster.json"), members);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        for (int i = 0; i < SERVERS; i++) {
            String id = Integer.toString(i + 1);
            servers.start(
                    id,
                    List.of(java, "-Xmx" + heap, "-jar", jar.toString(), "server"),
                    List.of("--id", id, "--config", file.toString(), "--data", servers.data(id)));
        }
        return servers;
    }

    /** Starts etcd. */
    public static ServerProcesses etcd(String program, Path directory) throws IOException {
        ServerProcesses servers = new ServerProcesses(directory, EtcdProtocol::new);
        List<Integer> peers = servers.ports.subList(SERVERS, 2 * SERVERS);
        for (int i = 0; i < SERVERS; i++) {
            String id = Integer.toString(i + 1);
            MemberConfig config = new MemberConfig(i, peers, Path.of(servers.data(id)), ReadLevel.LINEARIZABLE);
            servers.start(id, List.of(program), EtcdLibrary.arguments(config, servers.ports.get(i)));
        }
        return servers;
    }

    private int peerPort(int server) {
        return ports.get(SERVERS + server);
    }

    private String data(String id) {
        return directory.resolve("data-" + id).toString();
    }

    private void start(String id, List<String> program, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(arguments);
        processes.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(id + ".log").toFile())
                .start());
    }

    /** Waits until the servers answer, sets each key once, and returns a load whose clients are spread over them. */
    public ConnectionLoad connect(int connections, int keys, int valueBytes) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        while (true) {
            try {
                ConnectionLoad load =
                        new ConnectionLoad(ports.subList(0, SERVERS), connections, protocol, keys, valueBytes);
                load.fill();
                return load;
            } catch (IOException e) {
                if (System.nanoTime() > end || !processes.stream().allMatch(Process::isAlive)) {
                    throw new IOException("the servers do not work: see the logs in " + directory, e);
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    /** The processor time of all servers since their start. */
    public Duration processorTime() {
        return processes.stream()
                .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    private void kill() {
        processes.forEach(Process::destroyForcibly);
    }

    @Override
    public void close() {
        kill();
        processes.forEach(process -> process.onExit().join());
        Runtime.getRuntime().removeShutdownHook(onExit);
    }
}
