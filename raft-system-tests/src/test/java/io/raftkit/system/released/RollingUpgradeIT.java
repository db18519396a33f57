package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftkit.fixtures.Eventually;
import io.raftkit.system.released.ExampleServer.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Three servers of a release are upgraded one by one, while a client writes to all of them. */
@Tag("releases")
class RollingUpgradeIT {
    private static final int SIZE = 3;
    private static final int WRITES_AT_EACH_SERVER = 30;

    private final List<ExampleServer> servers = new ArrayList<>();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicIntegerArray acknowledgedBy = new AtomicIntegerArray(SIZE);
    private final ExecutorService client = Executors.newSingleThreadExecutor();

    static Stream<Arguments> clusters() throws IOException {
        return Stream.concat(
                Release.all().stream().map(release -> arguments(release, List.of())),
                // The first release had no state on disk.
                Release.all().stream().skip(1).map(release -> arguments(release, List.of("--state=disk"))));
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        servers.forEach(ExampleServer::close);
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void everyMixOfVersionsAcceptsWritesAndLosesNone(Release release, List<String> flags, @TempDir Path directory)
            throws Exception {
        List<Member> members = ExampleServer.cluster(directory, SIZE);
        for (Member member : members) {
            servers.add(new ExampleServer(member, release.build().runnableJar().toString(), flags));
        }
        Future<?> writes = client.submit(() -> write(members));
        awaitWritesAtEachServer();

        // In the second turn, the new version restarts from what it has stored, at the newest feature level.
        for (int step = 0; step < 2 * SIZE; step++) {
            Member member = members.get(step % SIZE);
            assertThat(member.send("POST", "/snapshot", "")).isPresent();
            servers.get(step % SIZE).stop();
            servers.set(
                    step % SIZE,
                    new ExampleServer(member, Build.CURRENT.runnableJar().toString(), flags));
            awaitWritesAtEachServer();
        }
        client.shutdown();
        writes.get();

        for (ExampleServer server : servers) {
            Set<String> pairs = Set.copyOf(server.awaitPairs());
            assertThat(acknowledged.stream().filter(pair -> !pairs.contains(pair)))
                    .as("lost writes")
                    .isEmpty();
        }
    }

    private int write(List<Member> members) throws InterruptedException {
        int sent = 0;
        for (; !client.isShutdown(); sent++) {
            if (members.get(sent % SIZE).send("PUT", "/kv/k" + sent, "v" + sent).isPresent()) {
                acknowledged.add("k%d=\"v%d\"".formatted(sent, sent));
                acknowledgedBy.incrementAndGet(sent % SIZE);
            }
        }
        return sent;
    }

    private void awaitWritesAtEachServer() {
        servers.forEach(ExampleServer::awaitPairs);
        for (int i = 0; i < SIZE; i++) {
            int server = i;
            int goal = acknowledgedBy.get(server) + WRITES_AT_EACH_SERVER;
            Eventually.holds("writes at server " + (server + 1), () -> acknowledgedBy.get(server) >= goal);
        }
    }
}
