package io.raftkit.runtime.checksum;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.shapes.DescribedState;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateRows;
import io.raftkit.typed.state.StateType;
import io.raftkit.typed.state.StateType.Captured;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateHashTest {
    /** JDK 17 prints this number with other digits than JDK 19 and later. */
    private static final double LARGE = 2e23;

    record Sales(long sold, double revenue) {}

    record Swapped(double revenue, long sold) {}

    sealed interface Seat {}

    enum Free implements Seat {
        AISLE
    }

    record Taken(String by) implements Seat {}

    record Everything(
            List<Seat> seats, Set<Integer> rows, Map<String, Float> prices, Optional<Boolean> open, double sum) {}

    record Chain(@Nullable Chain next) {}

    private static DescribedState.Value value(Object state) {
        return new StateType<>(state.getClass(), state).captureExactly();
    }

    /** The hash of a declared state, and of further state machines with these captures. */
    private static StateHash of(Object state, String... others) throws IOException {
        StateHash.Builder hash = capturing(others);
        hash.add(value(state));
        hash.addDeclared(value(state));
        return hash.build(others.length + 1);
    }

    private static StateHash.Builder capturing(String... captures) throws IOException {
        StateHash.Builder hash = new StateHash.Builder(bytes -> {});
        for (String capture : captures) {
            hash.add(target -> target.write(capture.getBytes(UTF_8)));
        }
        return hash;
    }

    @Test
    void theArithmeticIsPartOfTheProtocol() throws IOException {
        Everything state = new Everything(
                List.of(Free.AISLE, new Taken("Zoë")), Set.of(1, 20), Map.of("a", 0.5f), Optional.empty(), LARGE);
        assertThat(value(state).hash(bytes -> {})).isEqualTo(0x54c5cad1d16fc6fcL);

        StateHash hash = of(new Sales(3, 1.5), "locks");
        assertThat(HexFormat.of().formatHex(hash.encode().toByteArray()))
                .isEqualTo("0000000100000002000000000000001d74338bb50e7ec346"
                        + "d366b3ff02c0363de3db3a517ca2e583e08e0e931b28ffd91fba3119f788e305"
                        + "%08x".formatted(Runtime.version().feature()));
        assertThat(StateHash.decode(hash.encode())).isEqualTo(hash);
    }

    @Test
    void equalValuesMatchIfTheOtherCapturesDo() throws IOException {
        StateHash own = of(new Sales(3, 1.5), "locks");

        assertThat(own.matches(of(new Swapped(1.5, 3), "locks"))).isTrue();
        assertThat(own.matches(of(new Swapped(1.5, 3), "other locks"))).isFalse();
        assertThat(own.differsExactlyFrom(of(new Swapped(1.5, 3), "other locks")))
                .isFalse();
        assertThat(own.differsExactlyFrom(of(new Swapped(3.5, 1), "locks"))).isTrue();
        assertThat(of(new Sales(3, 1.5), "").matches(of(new Sales(3, 1.5), ""))).isFalse();
    }

    @Test
    void anEqualDeclaredStateDoesNotVouchForTheDataOfItsWrapper() throws IOException {
        StateHash.Builder one = capturing("1{\"by\":\"ann\"}");
        StateHash.Builder other = capturing("2{\"by\":\"ann\"}");
        one.addDeclared(value(new Taken("ann")));
        other.addDeclared(value(new Taken("ann")));

        assertThat(one.build(1).matches(other.build(1))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void aReorderedStateInAWrapperIsEqualUnlessTheWrappersDataDiffers(String prefix, boolean isEqual)
            throws IOException {
        StateHash.Builder one = capturing("1{\"sold\":3,\"revenue\":1.5}");
        StateHash.Builder other = capturing(prefix + "{\"revenue\":1.5,\"sold\":3}");
        one.addDeclared(value(new Sales(3, 1.5)));
        other.addDeclared(value(new Swapped(1.5, 3)));

        assertThat(one.build(1).matches(other.build(1))).isEqualTo(isEqual);
    }

    @ParameterizedTest
    @CsvSource({
        "sum=2.0E23, sum=1.9999999999999998E23, false",
        "5.684341886080802E-14, 5.6843418860808015E-14, false",
        "1.5, 2.5, true",
        "1.5EUR, 2.5EUR, true",
        "1E5 1.E5 .1E5, 2E5 1.E5 .1E5, true"
    })
    void capturesWithAnExponentProveADifferenceOnlyOnTheSameJdk(String one, String other, boolean isProof)
            throws IOException {
        StateHash own = capturing(one).build(1);
        StateHash theirs = capturing(other).build(1);
        StateHash onOtherJdk = new StateHash(
                theirs.strict(), theirs.unordered(), theirs.json(), theirs.declared(), theirs.whole(), own.jdk() + 8);

        assertThat(own.differsInContentFrom(theirs)).isTrue();
        assertThat(own.differsInContentFrom(onOtherJdk)).isEqualTo(isProof);
        assertThat(own.unordered().differsFrom(theirs.unordered()))
                .as("as first states")
                .isEqualTo(isProof);
    }

    @Test
    void aDeepStateIsHashedAtTheRateOfTheThrottle() throws IOException {
        Chain chain = new Chain(null);
        for (int i = 0; i < 30_000; i++) {
            chain = new Chain(chain);
        }
        List<Integer> progress = new ArrayList<>();

        value(chain).hash(progress::add);

        assertThat(progress).containsExactly(65_536, 65_536);
    }

    /** The parts are declared states (d), wrapped ones (w), other captures (o), and some that equal a state (=). */
    @ParameterizedTest
    @CsvSource({"d, 1", "do, 1", "od, 1", "dod, 2", "w, 0", "dw, 1", "wd, 0", "=od, 1"})
    void aCaptureThatIsExactlyTheDeclaredStateIsWrittenOnceWithTheSameHashes(String parts, int shared)
            throws IOException {
        String firstJson = "{\"by\":\"0\"}";
        List<Capture> captures = new ArrayList<>();
        List<DescribedState.Value> declared = new ArrayList<>();
        for (int part : parts.chars().toArray()) {
            if (part == 'o' || part == '=') {
                captures.add(Bytes.utf8(part == 'o' ? "locks" : firstJson)::writeTo);
                continue;
            }
            StateType<Taken> type = new StateType<>(Taken.class, new Taken("" + declared.size()));
            Capture own = new Captured<>(type, type.current(), new SnapshotScope(1, 1, Map.of(type, type.shape())));
            declared.add(type.captureExactly());
            captures.add(
                    part == 'd'
                            ? own
                            : target -> {
                                target.write('w');
                                own.writeTo(target);
                            });
        }
        AtomicInteger savedBytes = new AtomicInteger();
        StateHash.Builder separately = new StateHash.Builder(savedBytes::addAndGet);
        for (Capture capture : captures) {
            separately.add(capture);
        }
        for (DescribedState.Value state : declared) {
            separately.addDeclared(state);
        }
        StateHash.Builder together = new StateHash.Builder(bytes -> savedBytes.addAndGet(-bytes));

        together.addAll(captures, declared);

        assertThat(together.build(1)).isEqualTo(separately.build(1));
        assertThat(savedBytes).hasValue(shared * firstJson.length());
    }

    @Test
    void aCaptureOfAnotherValueOrForAnotherSchemaIsNotTheDeclaredState() {
        StateType<Taken> type = new StateType<>(Taken.class, new Taken("ann"));
        DescribedState.Value state = type.captureExactly();

        assertThat(state.isWrittenBy(new Captured<>(type, new Taken("bob"), null)))
                .isFalse();
        assertThat(state.isWrittenBy(new Captured<>(type, type.current(), new SnapshotScope(1, 2, Map.of()))))
                .isFalse();
    }

    @Test
    void noCounterLooksCompressed() throws IOException {
        for (long sum = 0; sum <= 0xffff; sum++) {
            StateDigest.ByteSum bytes = new StateDigest.ByteSum();
            bytes.write(ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(sum)
                    .putLong(sum)
                    .array());

            assertThat(bytes.isCompressed()).as("%d", sum).isFalse();
        }
    }

    @Test
    void compressedStreamsAreRecognizedAlsoAfterAHeader() throws IOException {
        for (int level : new int[] {1, 3, 6, 9}) {
            StateDigest.ByteSum zlib = new StateDigest.ByteSum();
            zlib.write(new byte[level]);
            Deflater deflater = new Deflater(level);
            try (OutputStream target = new DeflaterOutputStream(zlib, deflater)) {
                target.write("seat ".repeat(level).getBytes(UTF_8));
            }
            deflater.end();
            assertThat(zlib.isCompressed()).isTrue();
        }
        StateDigest.ByteSum gzip = new StateDigest.ByteSum();
        new GZIPOutputStream(gzip).close();
        assertThat(gzip.isCompressed()).isTrue();
    }

    @Test
    void rowsAreHashedInAnyOrderAndOnlyCanonicalOnesProveADifference() throws IOException {
        assertThat(rows(false, "a", "b").matches(rows(false, "b", "a"))).isTrue();
        assertThat(rows(true, "380").differsExactlyFrom(rows(true, "830"))).isTrue();
        StateHash loose = rows(false, "1");
        StateHash other = rows(false, "2");
        assertThat(loose.matches(other) || loose.differsExactlyFrom(other) || loose.differsInContentFrom(other))
                .isFalse();
    }

    private static StateHash rows(boolean areCanonical, String... values) throws IOException {
        StateHash.Builder hash = capturing();
        hash.addRows(new StateRows.Frozen() {
            @Override
            public boolean list(BiConsumer<Bytes, Bytes> rows) {
                List.of(values).forEach(value -> rows.accept(Bytes.utf8("key"), Bytes.utf8(value)));
                return areCanonical;
            }

            @Override
            public void close() {}
        });
        return hash.build(1);
    }

    @Test
    void blocksHaveTheSameDigestAsSingleBytes() {
        byte[] alphabet = {'1', '1', '1', '.', 'E', '-', 'x', (byte) 0x9c};
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            StateDigest.ByteSum single = new StateDigest.ByteSum();
            byte[] bytes = new byte[200];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = alphabet[random.nextInt(alphabet.length)];
                single.write(bytes[i]);
            }
            StateDigest.ByteSum blocks = new StateDigest.ByteSum();
            int block = 1 + round % 30;
            for (int from = 0; from < bytes.length; from += block) {
                blocks.write(bytes, from, Math.min(block, bytes.length - from));
            }

            assertThat(blocks.digest(1)).isEqualTo(single.digest(1));
        }
    }
}
