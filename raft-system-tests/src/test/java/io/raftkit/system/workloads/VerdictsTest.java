package io.raftkit.system.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.workloads.Outcome.Call;
import io.raftkit.system.workloads.Outcome.Calls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** {@link Twins} and {@link Comparison} notice each kind of difference. */
class VerdictsTest {
    private static final Platform SYNCS_OF_4_MS =
            new Platform(3, 1, Platform.Leaders.ELECTED, 1_250_000, 1, 125_000_000, 4, 0);

    private static final int REFUSED = -1;

    @Test
    void latenciesMayExceedThoseOfTheTwinByHalfAndOneSync() {
        Calls twin = calls(10, 10, 10, 100, 100);

        assertThat(differences(calls(19, 19, 19, 154, 154), twin)).isEmpty();
        assertThat(differences(calls(20, 20, 20, 100, 100), twin)).containsExactly("higher median");
        assertThat(differences(calls(10, 10, 10, 155, 155), twin)).containsExactly("higher p99");
    }

    @Test
    void aFewCommandsOfABatchMayMissTheFirstWrite() {
        Calls twin = batchWithFirstWriteOf(52);

        assertThat(differences(batchWithFirstWriteOf(48), twin)).isEmpty();
        assertThat(differences(batchWithFirstWriteOf(48), batchWithFirstWriteOf(56)))
                .containsExactly("higher median");
    }

    private static Calls batchWithFirstWriteOf(int commands) {
        return calls(IntStream.range(0, 100).map(i -> i < commands ? 500 : 1000).toArray());
    }

    @Test
    void aCallMayFailOnlyIfItAlsoFailsInTheTwin() {
        assertThat(differences(calls(10, REFUSED), calls(10, REFUSED))).isEmpty();
        assertThat(differences(calls(10, REFUSED), calls(REFUSED, 10))).containsExactly("more failures");
    }

    @Test
    void twinsNeedTheSameCallsAndASuccess() {
        assertThat(differences(calls(10), calls(10, 10))).containsExactly("no comparable calls");
        assertThat(differences(calls(REFUSED), calls(REFUSED))).containsExactly("no comparable calls");
        assertThat(differences(calls(), calls())).containsExactly("no comparable calls");
    }

    @Test
    void aFailureOrALostLockIsARegressionIfTheReleaseHasNeither() {
        Outcome flawless = outcome(0, 10, 10);
        Outcome refused = outcome(0, 10, REFUSED);
        Outcome lostLock = outcome(1, 10, 10);

        assertThat(List.of(refused, lostLock)).allMatch(build -> new Comparison(0, flawless, build).isRegression());
        assertThat(List.of(flawless, refused, lostLock))
                .noneMatch(both -> new Comparison(0, both, both).isRegression());
    }

    @Test
    void aRegressionIsChanceOnlyIfTheReleaseFailsAboutAsOften() {
        assertThat(Comparison.isChance(failingInTimings(3), failingInTimings(7)))
                .isTrue();
        assertThat(Comparison.isChance(failingInTimings(3), failingInTimings(8)))
                .isFalse();
        assertThat(Comparison.isChance(failingInTimings(0), failingInTimings(1)))
                .isFalse();
    }

    @Test
    void aLostLockIsReportedEvenIfTheReleaseFailsCalls() {
        assertThat(new Comparison(0, outcome(0, REFUSED), outcome(1, REFUSED)).isWorse())
                .isTrue();
        assertThat(new Comparison(0, outcome(1, REFUSED), outcome(1, REFUSED)).isWorse())
                .isFalse();
    }

    @Test
    void aLoadIsSlowerIfItsP99HasMoreThanDoubled() {
        assertThat(new Comparison(0, outcome(0, 10), outcome(0, 20)).slowerLoads())
                .isEmpty();
        assertThat(new Comparison(0, outcome(0, 10), outcome(0, 21)).slowerLoads())
                .containsExactly("load");
    }

    private static List<String> differences(Calls calls, Calls ofTwin) {
        return Twins.differences(calls, ofTwin, SYNCS_OF_4_MS);
    }

    private static IntFunction<Outcome> failingInTimings(int count) {
        return timing -> outcome(0, timing < count ? REFUSED : 10);
    }

    private static Outcome outcome(int lostLocks, int... millis) {
        return new Outcome(Map.of("load", calls(millis)), lostLocks);
    }

    private static Calls calls(int... millis) {
        return new Calls(IntStream.range(0, millis.length)
                .mapToObj(i -> millis[i] == REFUSED
                        ? new Call(i, 0, "refused")
                        : new Call(i, TimeUnit.MILLISECONDS.toNanos(millis[i]), null))
                .toList());
    }
}
