package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.system.released.ExampleServer.Member;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three servers of the last release are upgraded and rolled back one by one, while a client writes to all of them. */
@Tag("releases")
class RollingUpgradeIT {
    private static final int SIZE = 3;
    private static final int WRITES_AT_EACH_SERVER = 30;

    private final List<ExampleServer> servers = new ArrayList<>();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicIntegerArray acknowledgedBy = new AtomicIntegerArray(SIZE);
    private final ExecutorService client = Executors.newSingleThreadExecutor();

    @AfterEach
    void stop() {
        client.shutdownNow();
        servers.forEach(ExampleServer::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void everyMixOfVersionsAcceptsWritesAndLosesNone(String state, @TempDir Path directory) throws Exception {
        Build release = Release.last().build();
        List<String> flags = List.of("--state=" + state);
        List<Member> members = ExampleServer.cluster(directory, SIZE);
        for (Member member : members) {
            servers.add(new ExampleServer(member, release.runnableJar().toString(), flags));
        }
        Future<?> writes = client.submit(() -> write(members));
        awaitWritesAtEachServer();

        // In the second turn, this build restarts from what it has stored. In the third, the release does.
        for (Build build : List.of(Build.CURRENT, Build.CURRENT, release)) {
            for (int i = 0; i < SIZE; i++) {
                assertThat(members.get(i).send("POST", "/snapshot", "")).isPresent();
                servers.get(i).stop();
                servers.set(
                        i, new ExampleServer(members.get(i), build.runnableJar().toString(), flags));
                awaitWritesAtEachServer();
            }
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
