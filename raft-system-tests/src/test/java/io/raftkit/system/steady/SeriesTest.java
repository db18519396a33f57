package io.raftkit.system.steady;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SeriesTest {
    /** Four samples a minute. */
    private static boolean levelsOffInAnHour(Resource resource, LongUnaryOperator sample) {
        return new Series(LongStream.range(0, 240).map(sample).boxed().toList()).levelsOff(resource.tolerance);
    }

    private static long sawtooth(long sample) {
        return 20_000 + sample % 7 * 1000;
    }

    @Test
    void oneThreadOrDescriptorForEachRestartOfAPeerIsALeak() {
        assertThat(levelsOffInAnHour(Resource.THREADS, i -> 30 + i / 4)).isFalse();
        assertThat(levelsOffInAnHour(Resource.DESCRIPTORS, i -> 300 + i / 4)).isFalse();
    }

    @Test
    void leakIsFoundUnderASawtoothAndAfterAPeak() {
        assertThat(levelsOffInAnHour(Resource.HEAP, i -> sawtooth(i) + 50 * i)).isFalse();
        assertThat(levelsOffInAnHour(Resource.HEAP, i -> i == 100 ? 90_000 : sawtooth(i) + 50 * i))
                .isFalse();
    }

    @Test
    void leakThatBeginsLateIsFound() {
        assertThat(levelsOffInAnHour(Resource.THREADS, i -> 30 + Math.max(0, i - 180) / 4))
                .isFalse();
    }

    @Test
    void sawtoothWithALatePeakIsNoLeak() {
        assertThat(levelsOffInAnHour(Resource.HEAP, i -> i == 239 ? 90_000 : sawtooth(i)))
                .isTrue();
    }

    @Test
    void cacheThatFillsAndOneMoreChunkOfAPoolAreNoLeaks() {
        assertThat(levelsOffInAnHour(Resource.HEAP, i -> sawtooth(i) + 500 * Math.min(i, 80)))
                .isTrue();
        assertThat(levelsOffInAnHour(Resource.DIRECT, i -> i < 190 ? 8192 : 12_288))
                .isTrue();
    }
}
