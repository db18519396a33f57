package io.raftkit.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyValueStoreTest {
    private final KeyValueStore store = new KeyValueStore();
    private long index;

    @Test
    void storedValueIsReadBack() {
        set("greeting", "hello");
        set("greeting", "good morning");
        set("empty", "");

        assertThat(get(store, "greeting")).contains(Bytes.utf8("good morning"));
        assertThat(get(store, "empty")).contains(Bytes.EMPTY);
        assertThat(get(store, "nothing")).isEmpty();
    }

    @Test
    void valuesAreArbitraryBytes() {
        byte[] noise = new byte[1000];
        new Random(1).nextBytes(noise);

        apply(Commands.set("ключ", Bytes.copyOf(noise)));

        assertThat(get(store, "ключ")).contains(Bytes.wrap(noise));
    }

    /** After a restart, each command is a slice of a buffer that holds many: one value would keep all of it alive. */
    @Test
    void aValueDoesNotKeepTheBufferOfItsCommandAlive() {
        byte[] buffer = new byte[10_000];
        apply(cutFrom(buffer, 0, Commands.set("a", Bytes.utf8("1"))));
        apply(cutFrom(buffer, 5_000, Commands.compareAndSet("b", Bytes.EMPTY, Bytes.utf8("2"), true)));

        Arrays.fill(buffer, (byte) 0); // changes every value that is part of it

        assertThat(get(store, "a")).as("copy of a value that was set").contains(Bytes.utf8("1"));
        assertThat(get(store, "b"))
                .as("copy of a value that was compared and set")
                .contains(Bytes.utf8("2"));
    }

    private static Bytes cutFrom(byte[] buffer, int at, Bytes command) {
        command.copyTo(buffer, at);
        return Bytes.wrap(buffer, at, command.length());
    }

    @Test
    void deleteReturnsWhetherTheKeyExisted() {
        set("a", "1");

        assertThat(Commands.existed(apply(Commands.delete("a")))).isTrue();
        assertThat(Commands.existed(apply(Commands.delete("a")))).isFalse();
        assertThat(get(store, "a")).isEmpty();
    }

    @Test
    void valueIsReplacedOnlyIfItEqualsTheExpectedOne() {
        set("a", "1");

        assertThat(compareAndSet("a", "2", "3", true)).isEqualTo(Commands.Found.OTHER_VALUE);
        assertThat(get(store, "a")).contains(Bytes.utf8("1"));
        assertThat(compareAndSet("a", "1", "3", false)).isEqualTo(Commands.Found.EXPECTED_VALUE);
        assertThat(get(store, "a")).contains(Bytes.utf8("3"));
    }

    @Test
    void compareAndSetCreatesAKeyOnlyOnRequest() {
        assertThat(compareAndSet("a", "", "1", false)).isEqualTo(Commands.Found.ABSENT);
        assertThat(get(store, "a")).isEmpty();
        assertThat(compareAndSet("a", "", "1", true)).isEqualTo(Commands.Found.ABSENT);
        assertThat(get(store, "a")).contains(Bytes.utf8("1"));
    }

    private Commands.Found compareAndSet(String key, String expected, String value, boolean orAbsent) {
        return Commands.found(apply(Commands.compareAndSet(key, Bytes.utf8(expected), Bytes.utf8(value), orAbsent)));
    }

    @Test
    void listAndSizeShowAllPairsInOrder() {
        set("b", "2");
        set("a", "1");
        set("c", "3");
        apply(Commands.delete("b"));

        assertThat(Queries.pairs(store.query(Queries.page("", "", 1000))))
                .containsExactly(new Pair("a", Bytes.utf8("1")), new Pair("c", Bytes.utf8("3")));
        assertThat(Queries.size(store.query(Queries.size()))).isEqualTo(2);
    }

    @Test
    void pagesShowAllPairsOfAPrefixOnce() {
        for (int i = 0; i < 25; i++) {
            set("a/" + i, "");
            set("b/" + i, "");
        }
        List<String> keys = new ArrayList<>();
        String last = "";
        List<Pair> page = page("b/", last);
        while (!page.isEmpty()) {
            assertThat(page).hasSizeLessThanOrEqualTo(10);
            page.forEach(pair -> keys.add(pair.key()));
            last = keys.get(keys.size() - 1);
            page = page("b/", last);
        }
        assertThat(keys).hasSize(25).isSorted().allMatch(key -> key.startsWith("b/"));
    }

    private List<Pair> page(String prefix, String after) {
        return Queries.pairs(store.query(Queries.page(prefix, after, 10)));
    }

    @Test
    void damagedSnapshotIsRefusedAndAnIntactOneIsRestoredAfterIt() throws IOException {
        set("a", "1");
        byte[] snapshot = written(store.capture());
        byte[] longer = Arrays.copyOf(snapshot, snapshot.length + 1);
        byte[] newer = snapshot.clone();
        newer[0] = 9;

        for (int length = 0; length < snapshot.length; length++) {
            byte[] shorter = Arrays.copyOf(snapshot, length);
            assertThatThrownBy(() -> store.restore(new ByteArrayInputStream(shorter)))
                    .isInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> store.restore(new ByteArrayInputStream(longer)))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> store.restore(new ByteArrayInputStream(newer)))
                .hasMessageContaining("a newer version wrote it");
        store.restore(new ByteArrayInputStream(snapshot));
        assertThat(get(store, "a")).contains(Bytes.utf8("1"));
    }

    @Test
    void statesThatDifferHaveDifferentDigests() {
        set("a", "1");
        Bytes before = store.query(Queries.digest());
        set("one more", "");
        assertThat(store.query(Queries.digest())).isNotEqualTo(before);
    }

    @Test
    void emptyAndTooLongKeysAreRefused() {
        String longest = "ä".repeat(Commands.MAX_KEY_BYTES / 2);

        set(longest, "fits");

        assertThat(get(store, longest)).contains(Bytes.utf8("fits"));
        assertThatThrownBy(() -> Commands.set(longest + "x", Bytes.EMPTY)).hasMessageContaining("1 to 1024 bytes");
        assertThatThrownBy(() -> Commands.delete("")).hasMessageContaining("1 to 1024 bytes");
        assertThatThrownBy(() -> Queries.get("")).hasMessageContaining("1 to 1024 bytes");
    }

    @Test
    void largestValueAndLongestKeyFillACommandExactly() {
        int maxCommandBytes = 1 << 20;
        Bytes largest = Bytes.wrap(new byte[Commands.maxValueBytes(maxCommandBytes)]);

        assertThat(Commands.set("k".repeat(Commands.MAX_KEY_BYTES), largest).length())
                .isEqualTo(maxCommandBytes);
    }

    @Test
    void commandThatCannotBeReadIsRefusedAndChangesNothing() throws IOException {
        set("a", "1");
        byte[] before = written(store.capture());

        assertThat(Commands.refusal(apply(Bytes.wrap(new byte[] {9, 0, 1, 'k'}))))
                .contains("the command of entry 2 cannot be read: unknown command 9");
        byte[] valid = Commands.compareAndSet("a", Bytes.utf8("1"), Bytes.utf8("2"), true)
                .toByteArray();
        int expectedValueEnds = valid.length - 1;
        for (int length = 0; length < expectedValueEnds; length++) {
            assertThat(Commands.refusal(apply(Bytes.wrap(valid, 0, length)))).isPresent();
        }
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            byte[] noise = new byte[random.nextInt(12)];
            random.nextBytes(noise);
            if (noise.length > 0) {
                noise[0] = (byte) (4 + random.nextInt(250)); // no kind of command
            }
            assertThat(Commands.refusal(apply(Bytes.wrap(noise)))).isPresent();
        }

        assertThat(written(store.capture())).isEqualTo(before);
    }

    @Test
    void keyOfAnyOtherLengthThanClientsSendIsRefused() {
        byte[] tooLong = new byte[3 + 65_535];
        tooLong[0] = 1;
        tooLong[1] = (byte) 0xff;
        tooLong[2] = (byte) 0xff;

        assertThat(Commands.refusal(apply(Bytes.wrap(tooLong)))).isPresent();
        assertThat(Commands.refusal(apply(Bytes.wrap(new byte[] {1, 0, 0})))).isPresent();
    }

    @Test
    void replicasCompareARefusalWithoutItsReason() {
        Bytes set = Commands.set("a", Bytes.utf8("1"));
        Bytes applied = apply(set);

        assertThat(store.comparedPart(set, applied)).isEqualTo(applied);
        assertThat(store.comparedPart(set, Commands.refused("this")))
                .isEqualTo(store.comparedPart(set, Commands.refused("that")))
                .isNotEqualTo(applied);
    }

    @Test
    void resultOfAnAppliedCommandIsNoRefusal() {
        assertThat(Commands.refusal(apply(Commands.set("a", Bytes.EMPTY)))).isEmpty();
        assertThat(Commands.refusal(apply(Commands.delete("a")))).isEmpty();
    }

    @Test
    void unknownQueryFails() {
        assertThatThrownBy(() -> store.query(Bytes.wrap(new byte[] {9}))).hasMessageContaining("unknown");
    }

    private void set(String key, String value) {
        apply(Commands.set(key, Bytes.utf8(value)));
    }

    private Bytes apply(Bytes command) {
        return store.apply(new ApplyContext(++index, 1, 0), command);
    }

    private static Optional<Bytes> get(KeyValueStore store, String key) {
        return Queries.value(store.query(Queries.get(key)));
    }

    private static byte[] written(Capture capture) throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        try (capture) {
            capture.writeTo(target);
        }
        return target.toByteArray();
    }

    @Test
    void restoreDropsTheOldStateBeforeItReadsTheNewOne() throws IOException {
        set("old", "1");

        assertThatIOException().isThrownBy(() -> store.restore(InputStream.nullInputStream()));

        assertThat(get(store, "old")).isEmpty();
        assertThat(Bytes.wrap(written(store.capture())).toUtf8()).doesNotContain("old");
    }
}
