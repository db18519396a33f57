package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.typed.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A map has the number 7, which an earlier codec wrote as 007. */
class ChangedCodecTest {
    private static final Codec<Integer> NUMBERS =
            Codec.of(number -> Bytes.utf8(number.toString()), bytes -> Integer.valueOf(bytes.toUtf8()));

    /** Like the JSON codec, ignores an unknown field, here after a comma, only in {@code decodeEarlier}. */
    private static final class FirstField implements Codec<Integer> {
        @Override
        public Bytes encode(Integer value) {
            return NUMBERS.encode(value);
        }

        @Override
        public Integer decode(Bytes encoded) {
            return NUMBERS.decode(encoded);
        }

        @Override
        public Integer decodeEarlier(Bytes encoded) {
            if (encoded.toUtf8().equals("?")) {
                throw new IllegalArgumentException("not a number");
            }
            if (encoded.toUtf8().equals("!")) {
                throw new IllegalStateException("not a number");
            }
            return Integer.valueOf(encoded.toUtf8().replaceAll(",.*", ""));
        }
    }

    private final Machines machines = new Machines(1);
    private final ReplicatedMap<String> earlier;
    private final ReplicatedMap<Integer> map;

    ChangedCodecTest() {
        machines.start(machine -> {});
        Coordination coordination = Coordination.on(machines.follower().node());
        earlier = coordination.map("m", Codec.TEXT);
        map = coordination.map("m", new FirstField());
        machines.get(earlier.putAsync("k", "007"));
    }

    @Test
    void valueThatWasReadIsReplacedWithItsNewLifetime() {
        int read = machines.get(map.getAsync("k")).orElseThrow();

        assertThat(machines.get(map.replaceAsync("k", read, 8, Duration.ofSeconds(5))))
                .isTrue();

        assertThat(machines.get(map.getAsync("k"))).contains(8);
        machines.pass(Duration.ofSeconds(7));
        assertThat(machines.get(map.getAsync("k"))).isEmpty();
    }

    @Test
    void onlyOneOfTwoConcurrentReplacementsSucceeds() {
        CompletableFuture<Boolean> first = map.replaceAsync("k", 7, 8);
        CompletableFuture<Boolean> second = map.replaceAsync("k", 7, 9);

        assertThat(List.of(machines.get(first), machines.get(second))).containsExactly(true, false);
        assertThat(machines.get(map.getAsync("k"))).contains(8);
    }

    @Test
    void laterWriteOfTheKeyIsNotOverwritten() {
        CompletableFuture<Boolean> replaced = map.replaceAsync("k", 7, 8);
        machines.get(map.putAsync("k", 7));

        assertThat(machines.get(replaced)).isFalse();
        assertThat(machines.get(map.getAsync("k"))).contains(7);
    }

    @Test
    void otherMissingAndUnreadableValuesAreNotReplaced() {
        machines.get(earlier.putAsync("unreadable", "six"));

        for (String key : List.of("k", "missing", "unreadable")) {
            assertThat(machines.get(map.replaceAsync(key, 6, 8))).as(key).isFalse();
        }
        assertThat(machines.get(earlier.allAsync()).values()).containsExactly("007", "six");
    }

    @Test
    void unknownFieldIsIgnoredByReadersAndDroppedByPut() {
        List<Integer> heard = new ArrayList<>();
        var _ = map.listen((key, value) -> value.ifPresent(heard::add));
        machines.await("the first value", () -> heard.contains(7));
        machines.get(earlier.putAsync("k", "8,red"));

        machines.await("the change", () -> heard.contains(8));
        assertThat(machines.get(map.getAsync("k"))).contains(8);
        assertThat(machines.get(map.allAsync())).containsEntry("k", 8);
        assertThat(machines.get(map.putAsync("k", 9))).contains(8);
        assertThat(machines.get(earlier.getAsync("k"))).contains("9");
    }

    @Test
    void replaceNeitherDropsAnUnknownFieldNorInvitesARetry() {
        machines.get(earlier.putAsync("k", "7,red"));

        assertThat(machines.get(map.replaceAsync("k", 6, 8))).isFalse();
        assertThatThrownBy(() -> machines.get(map.replaceAsync("k", 7, 8)))
                .hasCauseInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("was not replaced");
        assertThat(machines.get(earlier.getAsync("k"))).contains("7,red");
    }

    @Test
    void writeOverAnUnreadableValueSaysWhetherItWasApplied() {
        machines.get(earlier.putAsync("k", "?"));

        assertThatThrownBy(() -> machines.get(map.putIfAbsentAsync("k", 8))).hasMessageNotContaining("applied");
        assertThatThrownBy(() -> machines.get(map.putAsync("k", 8))).hasMessageContaining("was applied");
        assertThat(machines.get(map.getAsync("k"))).contains(8);
    }

    @Test
    void exceptionOfTheCodecKeepsItsClassAndSaysThatTheWriteWasApplied() {
        machines.get(earlier.putAsync("k", "six"));
        machines.get(earlier.putAsync("other", "!"));

        assertThatThrownBy(() -> machines.get(map.putIfAbsentAsync("k", 8)))
                .cause()
                .hasNoSuppressedExceptions();
        assertThatThrownBy(() -> machines.get(map.putAsync("k", 8)))
                .hasCauseInstanceOf(NumberFormatException.class)
                .hasStackTraceContaining("was applied");
        assertThatThrownBy(() -> machines.get(map.removeAsync("other")))
                .hasCauseInstanceOf(IllegalStateException.class)
                .hasStackTraceContaining("was applied");
    }
}
