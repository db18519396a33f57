package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.typed.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Values of maps that expire. */
class LifetimesTest {
    private static final Duration LIFETIME = Duration.ofSeconds(30);

    private final Machines machines = new Machines(1);
    private final Machines.Machine follower;
    private final Coordination writer;
    private final ReplicatedMap<String> map;
    private final ReplicatedMap<String> atFollower;

    LifetimesTest() {
        machines.start(machine -> {});
        follower = machines.follower();
        writer = Coordination.on(
                machines.all.get(machines.all.get(0) == follower ? 1 : 0).node());
        map = writer.map("m", Codec.TEXT);
        atFollower = Coordination.on(follower.node()).map("m", Codec.TEXT);
    }

    @Test
    void putIfAbsentSucceedsAgainAfterTheLifetimeOfTheFirstValue() {
        assertThat(machines.get(map.putIfAbsentAsync("x", "1", LIFETIME))).isEmpty();
        machines.pass(LIFETIME.minusSeconds(3));
        assertThat(machines.get(atFollower.putIfAbsentAsync("x", "2", LIFETIME)))
                .contains("1");
        machines.pass(Duration.ofSeconds(6));
        assertThat(machines.get(atFollower.putIfAbsentAsync("x", "3", LIFETIME)))
                .isEmpty();
        assertThatThrownBy(() -> map.putIfAbsent("x", "4", Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void replaceRenewsOrDropsALifetime() {
        for (String key : List.of("expires", "renewed", "permanent")) {
            machines.get(map.putAsync(key, "1", LIFETIME));
        }
        assertThat(machines.get(map.replaceAsync("expires", "0", "1", LIFETIME.multipliedBy(2))))
                .isFalse();
        assertThat(machines.get(map.replaceAsync("renewed", "1", "1", LIFETIME.multipliedBy(2))))
                .isTrue();
        assertThat(machines.get(map.replaceAsync("permanent", "1", "2"))).isTrue();
        machines.pass(LIFETIME.plusSeconds(3));
        assertThat(machines.get(map.allAsync())).isEqualTo(Map.of("renewed", "1", "permanent", "2"));
        machines.pass(LIFETIME);
        assertThat(machines.get(map.allAsync())).isEqualTo(Map.of("permanent", "2"));
    }

    /** The process that wrote the value is gone, and nothing else is written. */
    @Test
    void listenerThatCaughtUpByASnapshotHearsThatAValueHasExpired() {
        List<String> seen = new ArrayList<>();
        atFollower.listen((key, value) -> seen.add(key + "=" + value.orElse("")));
        machines.pass(Duration.ofSeconds(3));
        follower.cut(Duration.ofSeconds(10));
        machines.get(map.putAsync("x", "1", LIFETIME));
        for (int i = 0; i < 400; i++) {
            var _ = writer.counter("n").incrementAndGetAsync();
            machines.pass(Duration.ofMillis(5));
        }
        machines.get(writer.closeAsync());
        machines.pass(LIFETIME.plusSeconds(5));
        assertThat(seen).containsExactly("x=1", "x=");
    }

    @Test
    void valuesExpireByOneEntryOfTheLeaderAndNoneOfTheirUsers() {
        List<String> seen = new ArrayList<>();
        atFollower.listen((key, value) -> seen.add(key + "=" + value.orElse("")));
        machines.get(map.putAsync("x", "1", Duration.ofMillis(200)));
        machines.get(writer.closeAsync());
        machines.pass(Duration.ofMillis(20));
        long before = follower.node().status().lastIndex();

        machines.pass(Duration.ofMillis(400));
        assertThat(seen).containsExactly("x=1", "x=");
        machines.pass(LIFETIME);
        assertThat(follower.node().status().lastIndex()).as("with a claim").isEqualTo(before + 2);
    }

    @Test
    void serverRemovesAValueWhoseWriterIsGone() {
        machines.get(map.putAsync("x", "1", LIFETIME));
        machines.get(writer.closeAsync());
        Bytes query = Messages.queryValue(new Maps.Key("m", "x"));
        machines.pass(LIFETIME.minusSeconds(3));
        assertThat(follower.state().query(query)).isNotEqualTo(Bytes.EMPTY);
        machines.pass(Duration.ofSeconds(6));
        assertThat(follower.state().query(query)).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void clockOfTheReaderDecidesNothing() {
        machines.get(map.putAsync("x", "1", LIFETIME));
        machines.get(writer.closeAsync());
        follower.stepWallClock(86_400_000);
        assertThat(machines.get(atFollower.getAsync("x"))).contains("1");
        follower.stepWallClock(-2 * 86_400_000);
        machines.pass(LIFETIME.plusSeconds(3));
        assertThat(machines.get(atFollower.getAsync("x"))).isEmpty();
    }
}
