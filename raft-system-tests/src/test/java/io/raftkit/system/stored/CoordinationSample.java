package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.ReplicatedMap;
import io.raftkit.typed.JsonCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A held lock, a counter and a map, once in a snapshot and once in the log after it. */
final class CoordinationSample implements Sample {
    private static final List<String> NAMES = List.of("in-snapshot", "in-log");
    private static final Setting STORED = new Setting("ä", 3);

    record Setting(String text, int number) {}

    @Override
    public void write(Path directory) throws Exception {
        RaftNode node = Nodes.start(directory, Coordination.stateMachine());
        Coordination coordination = Coordination.on(node, Duration.ofHours(1));
        for (String name : NAMES) {
            node.snapshot().join();
            coordination
                    .counter(name)
                    .addAndGet(coordination.lock(name).acquire().token());
            settings(coordination, name).put("key", STORED);
        }
    }

    @Override
    public void check(Path directory) throws Exception {
        try (RaftNode node = Nodes.start(directory, Coordination.stateMachine());
                Coordination coordination = Coordination.on(node)) {
            for (String name : NAMES) {
                assertThat(coordination.lock(name).tryAcquire()).as(name).isEmpty();
                assertThat(coordination.counter(name).get())
                        .isPositive()
                        .isLessThan(coordination.lock("new-" + name).acquire().token());
                assertThat(settings(coordination, name).all()).isEqualTo(Map.of("key", STORED));
                assertThat(settings(coordination, name).replace("key", STORED, new Setting("new", 4)))
                        .isTrue();
            }
        }
    }

    private static ReplicatedMap<Setting> settings(Coordination coordination, String name) {
        return coordination.map(name, JsonCodec.of(Setting.class));
    }
}
