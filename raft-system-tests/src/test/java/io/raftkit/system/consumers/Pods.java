package io.raftkit.system.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the pods of a shipped Kubernetes manifest as processes, with its names, JVM options and probes. Each pod has its
 * own loopback address, which needs Linux, and a directory that stands for its root.
 */
final class Pods implements AutoCloseable {
    static final List<Integer> ALL = List.of(0, 1, 2);
    static final String TOKEN = "0123456789abcdef";

    final int raftPort = LoopbackPorts.next();
    final int httpPort = LoopbackPorts.next();

    private final String manifest;
    private final Path work;
    private final Map<Integer, Process> processes = new HashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();

    Pods(Path manifest, Path work) throws IOException {
        this.manifest = Files.readString(manifest);
        this.work = Files.setPosixFilePermissions(work, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(find("replicas: (\\d+)")).isEqualTo(String.valueOf(ALL.size()));
        assertThat(find("image: (\\S+)")).as("an image with a tag").matches(".*:\\d+");
        assertThat(options().split(" ", -1)).contains("-XX:+ExitOnOutOfMemoryError", "-Dsun.net.inetaddr.ttl=1");
        publish(ALL);
    }

    /** The first group of the first match in the manifest, on one line. */
    String find(String regex) {
        Matcher matcher = Pattern.compile(regex, Pattern.DOTALL).matcher(manifest);
        assertThat(matcher.find()).as(regex).isTrue();
        return matcher.group(1).strip().replaceAll("\\s+", " ");
    }

    /** The container's only argument. */
    String argument() {
        return find("args:\\s+- (.*?)\\s+env:");
    }

    private String options() {
        return find("JDK_JAVA_OPTIONS.*?value: (.*?)\n");
    }

    private String name(int pod) {
        return find("kind: StatefulSet\\s+metadata: \\{name: (\\w+)") + "-" + pod;
    }

    String address(int pod) {
        return "127.0.1." + (pod + 1);
    }

    Path root(int pod) {
        return work.resolve(name(pod));
    }

    Path mount(int pod, String volume) {
        return root(pod).resolve(find("\\{name: " + volume + ", mountPath: /(.*?)}"));
    }

    /** Lets the name of pod {@code n} resolve to the address of pod {@code targets.get(n)}. */
    void publish(List<Integer> targets) throws IOException {
        String service = find("serviceName: (\\S+)");
        Files.write(
                work.resolve("hosts"),
                ALL.stream()
                        .map(pod -> "%s %2$s.%3$s.default.svc.cluster.local %2$s.%3$s"
                                .formatted(address(targets.get(pod)), name(pod), service))
                        .toList());
    }

    /** Starts a pod, whose {@code PATH} begins with its root. Its volume has the mode that {@code fsGroup} leaves. */
    void start(int pod, String... command) throws IOException {
        Files.setPosixFilePermissions(
                Files.createDirectories(mount(pod, "data")), PosixFilePermissions.fromString("rwxrwxr-x"));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(root(pod).toFile())
                .redirectErrorStream(true)
                .redirectOutput(root(pod).resolve("output").toFile());
        builder.environment().put("PATH", root(pod) + File.pathSeparator + System.getenv("PATH"));
        builder.environment().put("HOSTNAME", name(pod));
        builder.environment()
                .put(
                        "JDK_JAVA_OPTIONS",
                        options() + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m -Djdk.net.hosts.file=../hosts");
        processes.put(pod, builder.start());
    }

    Process process(int pod) {
        return Objects.requireNonNull(processes.get(pod));
    }

    /** Waits until the pod passes these probes, which must use the port that the program has in a real pod. */
    void awaitProbes(int pod, String port, String... kinds) {
        for (String kind : kinds) {
            String path = find(kind + "Probe:\\s+\\{httpGet: \\{path: (\\S+), port: " + port + "}");
            Eventually.holds(name(pod) + " to pass " + path, () -> {
                assertThat(process(pod).isAlive()).as(output(pod)).isTrue();
                try {
                    return get(pod, path).statusCode() == 200;
                } catch (IOException notListening) {
                    return false;
                }
            });
        }
    }

    HttpResponse<String> get(int pod, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address(pod) + ":" + httpPort + path))
                .header("Authorization", "Bearer " + TOKEN)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    String output(int pod) throws IOException {
        return Files.readString(root(pod).resolve("output"));
    }

    @Override
    public void close() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
