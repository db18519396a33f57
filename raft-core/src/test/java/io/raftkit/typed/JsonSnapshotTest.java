package io.raftkit.typed;

import static io.raftkit.typed.JsonChangeTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.SnapshotScope;
import java.io.IOException;
import java.io.InputStream;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The JSON codecs in hand-written snapshots. */
@ParameterizedClass
@EnumSource(names = {"JACKSON_2", "JACKSON_2_PLAIN_MAPPER", "JACKSON_3"})
record JsonSnapshotTest(Flavour flavour) {
    private static final SnapshotScope OLD_NODE = new SnapshotScope(1, 1, Map.of());
    private static final SnapshotScope UPGRADED_NODE = new SnapshotScope(1, 2, Map.of());

    record Job(String id) {}

    record LaterJob(
            String id,
            @Since(2) List<String> notes,
            @Since(2) String queue) {
        LaterJob {
            queue = queue == null ? "main" : queue;
        }
    }

    record Hall(BitSet booked) {}

    @Test
    void removedFieldIsIgnoredOnlyInASnapshotOfAnEarlierVersion() {
        Codec<Job[]> codec = flavour.of(Job[].class);
        Bytes stored = json("[{'id':'a','memo':'b'}]");

        assertThat(UPGRADED_NODE.run(() -> codec.decode(stored))).containsExactly(new Job("a"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OLD_NODE.run(() -> codec.decode(stored)))
                .withMessageContainingAll("Job.memo", "applicationVersion");
        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(stored));
        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(json("[{'id':'a','memo':[]}]")));
    }

    @Test
    void renamedFieldIsNeverIgnored() {
        Codec<Job> codec = flavour.of(Job.class);
        for (String text : List.of("{'key':'a'}", "{'key':''}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> UPGRADED_NODE.run(() -> codec.decode(json(text))))
                    .withMessageContainingAll("Job.key", "@JsonAlias(\"key\")", "@JsonIgnoreProperties(\"key\")");
        }
    }

    @Test
    void bothVersionsReadASnapshotWithUnusedAdditions() {
        Codec<LaterJob> codec = flavour.of(LaterJob.class);
        LaterJob job = new LaterJob("a", List.of(), "main");
        Bytes stored = UPGRADED_NODE.run(() -> codec.encode(job));

        assertThat(OLD_NODE.run(() -> flavour.of(Job.class).decode(stored))).isEqualTo(new Job("a"));
        assertThat(codec.decode(stored)).isEqualTo(job);
        LaterJob used = new LaterJob("a", List.of("b"), "c");
        assertThat(codec.decode(UPGRADED_NODE.run(() -> codec.encode(used)))).isEqualTo(used);
    }

    @Test
    void everyTextCanBeAKey() {
        Codec<Map<String, String>> codec = flavour.of(new GenericType<Map<String, String>>() {});
        for (String key :
                List.of("x".repeat(60_000), "bob\ud83d", "\ude00\ud83d a", "\\ud83d\\\ud83d\"\0\ud83d\ude00")) {
            Map<String, String> state = Map.of(key, key);
            assertThat(OLD_NODE.run(() -> codec.decode(codec.encode(state)))).isEqualTo(state);
        }
    }

    @Test
    void bitsComeBackFromAStateAndAreRefusedInACommand() {
        Codec<Hall> codec = flavour.of(Hall.class);
        Hall hall = new Hall(BitSet.valueOf(new long[] {128, 1}));
        Bytes released = json("{'booked':{'empty':false}}");

        assertThat(codec.decode(codec.encode(hall))).isEqualTo(hall);
        assertThat(codec.encode(hall)).isEqualTo(json("{'booked':{'empty':'gAAAAAAAAAAB'}}"));

        assertThat(Flavour.command(codec, released)).isEqualTo(new Hall(new BitSet()));
        for (Bytes command : List.of(codec.encode(hall), released)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.check(command))
                    .withMessageContainingAll("Hall.booked", "long[]");
        }
    }

    static final class Tally {
        private int sum;

        public int getTotal() {
            return sum;
        }
    }

    @Test
    void valueThatWouldComeBackEmptyIsRefused() {
        Codec<Tally> codec = flavour.of(Tally.class);
        Tally tally = codec.decode(codec.encode(new Tally()));
        tally.sum++;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(tally))
                .withMessageContainingAll("Tally", "come back empty");
    }

    @Test
    void keysThatARestoreStoresHaveTheirUsualBytes() throws IOException {
        Codec<LaterJob> codec = flavour.of(LaterJob.class);
        LaterJob key = new LaterJob("a", List.of(), "main");
        Text store = new Text() {
            @Override
            public void restore(InputStream source) {
                replace(codec.encode(key).toUtf8());
            }
        };

        UPGRADED_NODE.restore(store, InputStream.nullInputStream());

        assertThat(store.text()).isEqualTo(codec.encode(key).toUtf8());
    }

    @Test
    void fieldThatOtherObjectsHaveIsNoSignOfARename() {
        Bytes stored = json("[{'memo':'b'},{'id':'a','memo':'c'}]");

        assertThat(UPGRADED_NODE.run(() -> flavour.of(Job[].class).decode(stored)))
                .hasSize(2);
    }

    @Test
    void leniencyHidesNoRename() {
        @JsonIgnoreProperties(ignoreUnknown = true)
        @JsonInclude(JsonInclude.Include.NON_NULL)
        record Account(long cents, String note) {}
        Codec<Map<String, Account>> codec = flavour.of(new GenericType<Map<String, Account>>() {});
        Bytes renamed = json("{'a':{'amount':0},'b':{'amount':5}}");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> UPGRADED_NODE.run(() -> codec.decode(renamed)))
                .withMessageContainingAll("Account.amount", "gained cents.");
        assertThat(UPGRADED_NODE.run(() -> codec.decode(json("{'a':{'cents':5,'memo':'x'}}"))))
                .hasSize(1);
        assertThat(OLD_NODE.run(() -> codec.decode(renamed)))
                .as("a later version may have written it")
                .hasSize(2);
    }
}
