package io.raftkit.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.examples.kv.Written.Outcome;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Versions, expiry and ids of writes, which all depend on the time of the log. */
@Tag("full")
class WriteTest {
    private static final Bytes ONE = Bytes.utf8("1");
    private static final Bytes TWO = Bytes.utf8("2");

    private KeyValueStore store = new KeyValueStore();
    private long index;
    private long millis = 1_000_000_000_000L;
    private int applicationVersion = Commands.VERSION;

    @Test
    void tagChangesWithEachWriteEvenIfTheValueDoesNot() {
        write(new Write("a", ONE));
        String first = tag("a");
        write(new Write("a", TWO));
        write(new Write("a", ONE));

        assertThat(write(ifMatch("a", first, TWO)).outcome()).isEqualTo(Outcome.OTHER_VALUE);
        assertThat(write(ifMatch("a", tag("a"), TWO)).outcome()).isEqualTo(Outcome.DONE);
        assertThat(value("a")).contains(TWO);
    }

    @Test
    void resultOfAWriteHasTheVersionForTheNext() {
        Written first = write(new Write("a", ONE));
        Written second = write(ifMatch("a", '"' + Long.toString(first.version()) + '"', TWO));

        assertThat(second.outcome()).isEqualTo(Outcome.DONE);
        assertThat(second.version()).isGreaterThan(first.version());
    }

    @Test
    void everyKindOfWriteGivesANewVersion() {
        String before = "";
        for (Bytes command : List.of(
                Commands.set("a", ONE),
                Commands.compareAndSet("a", ONE, ONE, false),
                Commands.write(new Write("a", ONE)))) {
            apply(command);
            assertThat(tag("a")).isNotEqualTo(before);
            before = tag("a");
        }
    }

    @Test
    void versionsGrowAlthoughTheTimeOfTheLogStandsStill() {
        long before = 0;
        for (int i = 0; i < 3; i++) {
            long version = write(new Write("a", ONE)).version();
            assertThat(version).isGreaterThan(before);
            before = version;
        }
    }

    @Test
    void tagOfAnEarlierVersionOfTheServerIsAccepted() {
        write(new Write("a", ONE));
        String digest = new Pair("a", ONE).tag();

        assertThat(digest).isEqualTo("\"6b86b273ff34fce19d6b804eff5a3f57\"");
        assertThat(write(ifMatch("a", digest, TWO)).outcome()).isEqualTo(Outcome.DONE);
        assertThat(write(ifMatch("a", digest, TWO)).outcome()).isEqualTo(Outcome.OTHER_VALUE);
    }

    @Test
    void oneOfSeveralTagsIsEnoughUnlessItIsWeak() {
        write(new Write("a", ONE));
        String tag = tag("a");

        assertThat(write(ifMatch("a", "\"1\", W/" + tag, TWO)).outcome()).isEqualTo(Outcome.OTHER_VALUE);
        assertThat(write(ifMatch("a", "\"1\", " + tag + ",\"2\"", TWO)).outcome())
                .isEqualTo(Outcome.DONE);
    }

    @Test
    void conditionsAboutExistence() {
        assertThat(write(ifMatch("a", Write.ANY_VALUE, ONE)).outcome()).isEqualTo(Outcome.OTHER_VALUE);
        assertThat(write(ifMatch("a", Write.NO_VALUE, ONE)).outcome()).isEqualTo(Outcome.DONE);
        assertThat(write(ifMatch("a", Write.NO_VALUE, TWO)).outcome()).isEqualTo(Outcome.OTHER_VALUE);
        assertThat(write(ifMatch("a", Write.ANY_VALUE, null)).outcome()).isEqualTo(Outcome.DONE);
        assertThat(write(new Write("a", null)).outcome()).isEqualTo(Outcome.ABSENT);
    }

    @Test
    void pairLivesForItsTimeAndIsGoneWithTheFirstCommandASecondLater() {
        write(new Write("a", ONE, "", 10, ""));
        write(new Write("b", ONE));
        passSeconds(10);
        assertThat(value("a")).contains(ONE);

        passSeconds(1);

        assertThat(value("a")).isEmpty();
        assertThat(keys(Queries.page("", "", 1000))).containsExactly("b");
        assertThat(keys(Queries.page("", "", 10))).containsExactly("b");
        assertThat(Commands.existed(apply(Commands.delete("a")))).isFalse();
        assertThat(write(ifMatch("a", Write.NO_VALUE, TWO)).outcome()).isEqualTo(Outcome.DONE);
    }

    @Test
    void laterWriteReplacesTheTimeToLive() {
        write(new Write("a", ONE, "", 10, ""));
        write(new Write("b", ONE, "", 10, ""));
        write(new Write("c", ONE, "", 10, ""));
        write(new Write("a", ONE, "", 20, ""));
        apply(Commands.set("b", ONE));
        apply(Commands.delete("c"));
        write(new Write("c", ONE));
        passSeconds(11);
        assertThat(keys(Queries.page("", "", 1000))).containsExactly("a", "b", "c");

        passSeconds(10);

        assertThat(keys(Queries.page("", "", 1000))).containsExactly("b", "c");
    }

    @Test
    void manyPairsThatExpireTogetherAreHiddenAtOnceAndRemovedLittleByLittle() {
        int count = 1000;
        for (int i = 0; i < count; i++) {
            write(new Write("k" + i, ONE, "", 3 + i % 3, ""));
        }
        write(new Write("long", ONE, "", 1_000_000, ""));

        passSeconds(10_000);

        assertThat(keys(Queries.page("", "", 1000))).containsExactly("long");
        assertThat(Queries.size(store.query(Queries.size()))).isBetween(2L, (long) count);
        for (int i = 0; i < 10; i++) {
            apply(Commands.now());
        }
        assertThat(Queries.size(store.query(Queries.size()))).isEqualTo(1);
        passSeconds(1_000_000);
        assertThat(Queries.size(store.query(Queries.size()))).isZero();
    }

    @Test
    void readSaysThatAPairShouldHaveExpired() {
        write(new Write("a", ONE, "", 10, ""));
        write(new Write("b", ONE, "", 5, ""));
        long second = millis / 1000;

        for (Bytes query : List.of(Queries.page("", "", 10), Queries.get("b"))) {
            assertThat(Queries.isOverdue(store.query(query), second + 5)).isFalse();
            assertThat(Queries.isOverdue(store.query(query), second + 6)).isTrue();
        }
        assertThat(Queries.isOverdue(store.query(Queries.get("none")), second + 100))
                .isFalse();
    }

    @Test
    void writeWithAKnownIdChangesNothingAndGetsTheFirstResult() {
        Write first = new Write("a", ONE, Write.NO_VALUE, 0, "x");
        Written result = write(first);
        write(new Write("a", TWO));

        assertThat(write(first)).isEqualTo(result);
        assertThat(write(first).outcome()).isEqualTo(Outcome.DONE);
        assertThat(value("a")).contains(TWO);
    }

    @Test
    void refusalIsAResultToo() {
        Write refused = new Write("a", ONE, Write.ANY_VALUE, 0, "x");
        write(refused);
        write(new Write("a", TWO));

        assertThat(write(refused).outcome()).isEqualTo(Outcome.OTHER_VALUE);
    }

    @Test
    void idOfAnotherWriteIsRefused() {
        write(new Write("a", ONE, "", 0, "x"));

        for (Write other : List.of(
                new Write("a", TWO, "", 0, "x"), new Write("b", ONE, "", 0, "x"), new Write("a", null, "", 0, "x"))) {
            assertThat(write(other).outcome()).isEqualTo(Outcome.OTHER_WRITE);
        }
        assertThat(keys(Queries.page("", "", 1000))).containsExactly("a");
        assertThat(value("a")).contains(ONE);
    }

    @Test
    void idIsKeptForTenMinutes() {
        Write write = new Write("a", ONE, "", 0, "x");
        write(write);
        apply(Commands.delete("a"));
        passSeconds(600);
        write(write);
        assertThat(value("a")).isEmpty();

        passSeconds(1);
        write(write);

        assertThat(value("a")).contains(ONE);
    }

    @Test
    void idsBeyondTheLimitAreRefusedUntilOthersExpire() {
        for (int i = 0; i < State.MAX_ANSWERS; i++) {
            write(new Write("a", ONE, "", 0, "id " + i));
        }

        assertThat(write(new Write("b", ONE, "", 0, "one more")).outcome()).isEqualTo(Outcome.TOO_MANY_IDS);
        assertThat(write(new Write("a", ONE, "", 0, "id 0")).outcome()).isEqualTo(Outcome.DONE);
        assertThat(value("b")).isEmpty();
        passSeconds(State.ANSWER_SECONDS + 1);
        assertThat(write(new Write("b", ONE, "", 0, "one more")).outcome()).isEqualTo(Outcome.DONE);
    }

    @Test
    void snapshotHoldsVersionsExpiryAndIds() throws IOException {
        Write once = new Write("a", ONE, "", 10, "x");
        Written result = write(once);
        String tag = tag("a");

        Bytes snapshot = snapshot();
        store = new KeyValueStore();
        store.restore(snapshot.asInputStream());

        assertThat(tag("a")).isEqualTo(tag);
        assertThat(write(once)).isEqualTo(result);
        passSeconds(11);
        assertThat(value("a")).isEmpty();
    }

    @Test
    void newCommandsAreUnknownAndSnapshotsAsBeforeUntilAllMembersAreUpgraded() throws IOException {
        applicationVersion = 0;
        apply(Commands.set("a", ONE));

        assertThat(Commands.refusal(apply(Commands.write(new Write("a", TWO)))).orElseThrow())
                .endsWith("unknown command 4");
        assertThat(Commands.refusal(apply(Commands.now())).orElseThrow()).endsWith("unknown command 5");
        Bytes asBefore = Bytes.wrap(HexFormat.of().parseHex("01" + "00000001" + "0001" + "61" + "00000001" + "31"));
        assertThat(snapshot()).isEqualTo(asBefore);
        assertThat(tag("a")).isEqualTo(new Pair("a", ONE).tag());

        applicationVersion = Commands.VERSION;
        store = new KeyValueStore();
        store.restore(asBefore.asInputStream());
        assertThat(write(ifMatch("a", tag("a"), TWO)).outcome()).isEqualTo(Outcome.DONE);
        assertThat(value("a")).contains(TWO);
    }

    @Test
    void invalidWritesAreRefusedAtOnce() {
        assertThatThrownBy(() -> new Write("a", ONE, "", -1, "")).hasMessageContaining("must not be negative");
        assertThatThrownBy(() -> new Write("a", ONE, "", 0, "x".repeat(256))).hasMessageContaining("at most 255 bytes");
        assertThatThrownBy(() -> Commands.write(new Write("", ONE))).hasMessageContaining("1 to 1024 bytes");
    }

    private static Write ifMatch(String key, String tag, @Nullable Bytes value) {
        return new Write(key, value, tag, 0, "");
    }

    private void passSeconds(int seconds) {
        millis += seconds * 1000L;
        apply(Commands.now());
    }

    private Written write(Write write) {
        return Written.decode(apply(Commands.write(write)));
    }

    private Bytes apply(Bytes command) {
        return store.apply(new ApplyContext(++index, 1, millis, 0, applicationVersion, event -> {}), command);
    }

    private Optional<Bytes> value(String key) {
        return Queries.value(store.query(Queries.get(key)));
    }

    private String tag(String key) {
        return Queries.pair(key, store.query(Queries.get(key))).orElseThrow().tag();
    }

    private List<String> keys(Bytes query) {
        return Queries.pairs(store.query(query)).stream().map(Pair::key).toList();
    }

    private Bytes snapshot() throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        store.capture().writeTo(target);
        return Bytes.wrap(target.toByteArray());
    }
}
