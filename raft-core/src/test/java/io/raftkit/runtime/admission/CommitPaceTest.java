package io.raftkit.runtime.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Each row is an event, and the state and limit after it. Times are in milliseconds, and sizes in kB. An event is a
 * commit of bytes that has taken some time, or a command that has found the limit {@code full}. A commit is of one
 * command that was {@code alone}, of {@code sparse} ones that were sent over 2 s, of all that waited for one
 * {@code sync}, or of a {@code refusing} node.
 */
class CommitPaceTest {
    private static final long MILLI = 1_000_000;

    private final CommitPace pace = new CommitPace(10_000 * MILLI, 0);

    private void checkLeader(String table) {
        pace.restart(true, 2, 0);
        check(table);
    }

    private void check(String table) {
        List<String> printed = new ArrayList<>();
        for (String row : table.lines().toList()) {
            String event = row.substring(0, row.indexOf('|'));
            String[] words = event.trim().split(" +", -1);
            long now = Long.parseLong(words[0]) * MILLI;
            if (words[1].equals("full")) {
                pace.full(now);
            } else {
                long bytes = Long.parseLong(words[2]) * 1000;
                long latency = Long.parseLong(words[4]) * MILLI;
                boolean isAlone = words[1].equals("alone");
                long gap = isAlone || words[1].equals("sync") ? latency : MILLI;
                long sendNanos = words[1].equals("sparse") ? 2000 * MILLI : 0;
                pace.measure(
                        new CommitPace.Sample(latency, latency, isAlone, bytes, bytes, sendNanos, gap),
                        words[1].equals("refusing"),
                        now);
            }
            long limit = Math.round(pace.limits().host() / 1000.0);
            printed.add(event + "| " + pace.state(now) + " " + limit);
        }
        assertThat(String.join("\n", printed)).isEqualTo(table.stripTrailing());
    }

    @Test
    void fastCommandsKeepAtLeastTheGuess() {
        checkLeader("""
                 10 alone       1 in  10 | LIGHT 2097
                100 commit   1000 in  50 | LIGHT 20000
                200 full                 | LIGHT 20000
                300 alone       1 in  10 | LIGHT 2097
                """);
    }

    @Test
    void queuedCommandsSetTheLimitToASecondOfWork() {
        checkLeader("""
                 500 commit   625 in  500 | SATURATED 1250
                1600 commit  2000 in 1600 | SATURATED 1250
                1700 commit  2000 in 1600 | TOO_SLOW 1250
                2700 commit  1250 in 1000 | SATURATED 1250
                """);
    }

    @Test
    void aTinyCommandDoesNotLowerTheLimitAndTheSaturationEnds() {
        checkLeader("""
                1000 commit  1250 in 1000 | SATURATED 1250
                1100 alone      1 in   10 | SATURATED 1250
                3000 sparse     2 in   10 | SATURATED 1250
                3900 alone      1 in   10 | SATURATED 1250
                4000 alone      1 in   10 | LIGHT 2097
                """);
    }

    @Test
    void batchesThatFindNoRoomAfterAStallRaiseTheLimitUntilTheyFit() {
        checkLeader("""
                  60 alone      1 in   60 | LIGHT 2097
                1000 commit     4 in  400 | SATURATED 10
                2000 full                 | SATURATED 10
                2060 commit    12 in   60 | SATURATED 200
                2120 commit   180 in   60 | SATURATED 3000
                2500 alone      1 in   60 | SATURATED 3000
                5000 alone      1 in   60 | LIGHT 2097
                """);
    }

    @Test
    void slowSyncsAreAllowedThreeTimesTheirLatency() {
        checkLeader("""
                1200 alone      1 in 1200 | LIGHT 2097
                3600 commit  2000 in 2400 | LIGHT 3000
                """);
    }

    @Test
    void aStalledCommandAllowsNoBacklogThatReachesTheTimeout() {
        checkLeader("""
                 6000 alone      1 in  6000 | LIGHT 2097
                15000 commit   950 in  9500 | SATURATED 900
                26000 commit  1100 in 11000 | TOO_SLOW 800
                """);
    }

    /** Each commit takes a larger batch, and longer. Without the last step, the next one would cause an election. */
    @Test
    void aThrottledDiskCountsAsASlowSyncUntilACommitTakesTooLong() {
        checkLeader("""
                 400 sync   400 in  400 | SATURATED 1000
                1400 sync  1000 in 1000 | SATURATED 1050
                2800 sync  1400 in 1400 | SATURATED 2100
                4800 sync  2000 in 2000 | TOO_SLOW 1000
                """);
    }

    @Test
    void afterSuchACommitNoBatchMayTakeThreeSecondsForHalfAMinute() {
        pace.restart(true, 2, 0);
        pace.measure(sync(400), false, 400 * MILLI);
        pace.measure(sync(2000), false, 2400 * MILLI);

        for (long second = 4; second <= 32; second++) {
            pace.measure(sync(1000), false, second * 1000 * MILLI);
            assertThat(pace.allowedNanos()).isLessThanOrEqualTo(2400 * MILLI);
        }
        pace.measure(sync(1000), false, 33_000 * MILLI);
        assertThat(pace.allowedNanos()).isEqualTo(3000 * MILLI);
    }

    private static CommitPace.Sample sync(long millis) {
        return new CommitPace.Sample(millis * MILLI, millis * MILLI, false, 1000, 1000, 0, millis * MILLI);
    }

    @Test
    void aFollowerKeepsItsGuessUntilItRefuses() {
        pace.restart(false, 4, 0);
        check("""
                2000 commit    200 in 2000 | SATURATED 1049
                2100 refusing  200 in 2000 | SATURATED 300
                """);
    }

    @Test
    void theGuessShrinksWithAShortTimeoutAndDoesNotGrowWithALongOne() {
        long usual = new CommitPace(10_000_000_000L, 0).limits().group();

        assertThat(new CommitPace(1_000_000_000L, 0).limits().group()).isEqualTo(usual / 10);
        assertThat(new CommitPace(60_000_000_000L, 0).limits().group()).isEqualTo(usual);
    }
}
