package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.released.ExampleServer;
import io.raftkit.system.released.ExampleServer.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** The directory of a key-value server. Some writes have a lifetime and an idempotency key, which 0.1.0 ignores. */
record ExampleSample(List<String> flags) implements Sample {
    private static final int PAIRS = 20;

    @Override
    public void write(Path directory) throws Exception {
        Member member = ExampleServer.cluster(directory, 1).get(0);
        try (ExampleServer server = start(member)) {
            server.awaitPairs();
            for (int i = 0; i < PAIRS; i++) {
                String[] headers =
                        i % 2 == 0 ? new String[] {"TTL", "999999999", "Idempotency-Key", "k" + i} : new String[0];
                assertThat(member.send("PUT", "/kv/key-" + i, "ä " + i, headers))
                        .isPresent();
                if (i == PAIRS / 2) {
                    assertThat(member.send("POST", "/snapshot", "")).isPresent();
                }
            }
            assertThat(member.send("DELETE", "/kv/key-0", "")).isPresent();
        }
    }

    @Override
    public void check(Path directory) throws Exception {
        Member member = ExampleServer.cluster(directory, 1).get(0);
        try (ExampleServer server = start(member)) {
            assertThat(server.awaitPairs())
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(1, PAIRS)
                            .mapToObj(i -> "key-%d=\"ä %d\"".formatted(i, i))
                            .toList());
            assertThat(member.send("PUT", "/kv/after", "new")).isPresent();
            assertThat(server.awaitPairs()).contains("after=\"new\"");
        }
    }

    private ExampleServer start(Member member) throws IOException {
        return new ExampleServer(member, System.getProperty("java.class.path"), flags);
    }
}
