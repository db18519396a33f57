package io.raftkit.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.RaftConfig;
import io.raftkit.runtime.snapshot.SnapshotSchedule.Backlog;
import io.raftkit.runtime.snapshot.SnapshotSchedule.Place;
import io.raftkit.spi.SnapshotPolicy.Since;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The default schedule with the default settings, at sizes that no test could write. */
class ProportionalScheduleTest {
    private static final long MB = 1_000_000;
    private static final OptionalLong PLENTY = OptionalLong.of(Long.MAX_VALUE);
    private static final Place ALONE = new Place(0, 1);

    private static SnapshotSchedule schedule() {
        return SnapshotSchedule.of(RaftConfig.DEFAULTS, true);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        # case                         | state MB | entry bytes | ns to apply | free MB | due after entries
        floor of entries               |        1 |         250 |           0 |  100000 |   100000
        floor of bytes                 |        1 |     1000000 |           0 |  100000 |      269
        four times the state           |      250 |         250 |           0 |  100000 |  4000000
        unknown free space             |      250 |         250 |           0 |         |  1000000
        small disk                     |      250 |         250 |           0 |    2000 |  1642087
        floor on a nearly full disk    |      250 |         250 |           0 |     300 |   100000
        a quarter on a tight disk      |      200 |     1000000 |           0 |     500 |       68
            20 s to read the log           |     1000 |         250 |           0 |  100000 |  8000000
        20 s to apply it               |      250 |         250 |       17500 |  100000 |  1000000
        20 s before the floor          |        1 |         250 |     9997500 |  100000 |     2000
        as long as a huge state takes  |    10000 |       10000 |           0 |  100000 |  1000000
        """)
    void snapshotIsDueAtTheFirstLimit(String name, long state, long size, long nanos, Long free, long entries) {
        for (long count : new long[] {entries - 1, entries}) {
            OptionalLong usable = free == null ? OptionalLong.empty() : OptionalLong.of(free * MB - count * size);
            Since since = new Since(count, count * size, 0, state * MB);

            assertThat(schedule().isDue(new Backlog(since, count, count * nanos, usable, false), () -> ALONE))
                    .as("after %d entries", count)
                    .isEqualTo(count == entries);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 20", "20, 60", "600, 120"})
    void slowSnapshotsAllowALongerReplay(long writeSeconds, long replaySeconds) {
        SnapshotSchedule schedule = schedule();
        schedule.written(writeSeconds * 1_000_000_000);
        Since since = new Since(1000, 0, 0, MB);
        long limit = replaySeconds * 1_000_000_000;
        assertThat(schedule.isDue(new Backlog(since, 1000, limit - 1, PLENTY, false), () -> ALONE))
                .isFalse();
        assertThat(schedule.isDue(new Backlog(since, 1000, limit, PLENTY, false), () -> ALONE))
                .isTrue();
    }

    @Test
    void failedSnapshotIsRepeatedAtTheFloor() {
        Since since = new Since(100_000, 25 * MB, 0, 250 * MB);

        assertThat(schedule().isDue(new Backlog(since, 100_000, 0, PLENTY, true), () -> ALONE))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 7})
    void membersNeverShareATurnWhateverTheirLastSnapshots(int members) {
        SplittableRandom random = new SplittableRandom(members);
        Map<Long, Integer> owners = new HashMap<>();
        for (int run = 0; run < 200; run++) {
            Place place = new Place(run % members, members);
            long after = 1024L * random.nextInt(100);
            long due = 1024L * random.nextInt(100, 400);
            SnapshotSchedule schedule = schedule();
            long entries = due - 1024;
            while (!schedule.isDue(backlog(after, entries, 100 * entries, 25 * due), () -> place)) {
                entries += 1024;
            }

            assertThat(entries).isBetween(due, due * 3 / 2);
            assertThat(owners.computeIfAbsent(after + entries, index -> place.rank()))
                    .isEqualTo(place.rank());
        }
        assertThat(owners).as("indexes that came up more than once").hasSizeLessThan(100);
    }

    @Test
    void largerOrSlowerEntriesEndTheWaitForATurn() {
        SnapshotSchedule schedule = schedule();
        Place place = new Place(2, 3);
        Backlog slow = new Backlog(new Since(100_001, 10 * MB, 0, 0), 100_001, 30_000_000_000L, PLENTY, false);

        assertThat(schedule.isDue(backlog(0, 100_000, 10 * MB, 0), () -> place)).isFalse();
        assertThat(schedule.isDue(backlog(0, 100_004, 14 * MB, 0), () -> place)).isFalse();
        assertThat(schedule.isDue(backlog(0, 100_005, 15 * MB, 0), () -> place)).isTrue();
        assertThat(schedule.isDue(slow, () -> place)).isTrue();
    }

    @Test
    void requestedSnapshotReplacesTheOneThatWaits() {
        SnapshotSchedule schedule = schedule();
        Place place = new Place(2, 3);

        assertThat(schedule.isDue(backlog(0, 100_000, 10 * MB, 0), () -> place)).isFalse();
        assertThat(schedule.isDue(backlog(100_000, 99_999, 20 * MB, 0), () -> place))
                .isFalse();
    }

    @Test
    void logInMemoryKeepsTheFixedLimits() {
        assertThat(SnapshotSchedule.of(RaftConfig.DEFAULTS, false)
                        .isDue(backlog(0, 100_000, 25 * MB, 250 * MB), () -> ALONE))
                .isTrue();
    }

    @Test
    void limitThatIsSetIsFixedAlsoIfItIsTheDefault() {
        RaftConfig entries = RaftConfig.builder().snapshotEntries(100_000).build();
        RaftConfig bytes =
                RaftConfig.DEFAULTS.toBuilder().snapshotLogBytes(256 << 20).build();
        Backlog backlog = backlog(0, 100_000, 25 * MB, 250 * MB);

        assertThat(SnapshotSchedule.of(entries.withPayloadsUpTo(100), true).isDue(backlog, () -> ALONE))
                .isTrue();
        assertThat(SnapshotSchedule.of(bytes, true).isDue(backlog, () -> ALONE)).isTrue();
        assertThat(SnapshotSchedule.of(RaftConfig.DEFAULTS.withPayloadsUpTo(100), true)
                        .isDue(backlog, () -> ALONE))
                .isFalse();
    }

    @Test
    void growthThatIsSetCountsInAnyOrder() {
        RaftConfig first =
                RaftConfig.builder().snapshotGrowth(2).snapshotEntries(5).build();

        assertThat(first.snapshotGrowth()).isEqualTo(2);
        assertThat(RaftConfig.builder().snapshotEntries(5).snapshotGrowth(2).build())
                .isEqualTo(first)
                .isEqualTo(first.toBuilder().build());
    }

    @Test
    void growthThatIsSetSurvivesACopy() {
        RaftConfig two = RaftConfig.builder().snapshotGrowth(2).build();
        RaftConfig four =
                RaftConfig.builder().snapshotGrowth(4).snapshotEntries(5).build();

        assertThat(two.toBuilder().snapshotEntries(9).build().snapshotGrowth()).isEqualTo(2);
        assertThat(four.toBuilder().snapshotLogBytes(9).build().snapshotGrowth())
                .isEqualTo(4);
    }

    private static Backlog backlog(long after, long entries, long logBytes, long snapshotBytes) {
        return new Backlog(new Since(entries, logBytes, 0, snapshotBytes), after + entries, 0, PLENTY, false);
    }
}
