package io.raftkit.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.session.SessionResponse.Status;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sessions that load one state machine as fast as {@code proposeWhenRoom} lets them. */
class BulkLoadTest {
    private static final Bytes ROW = Bytes.utf8("row");
    private static final Applied DONE = new Applied(1, new SessionResponse(Status.DONE).encode());

    private final VirtualLoop loop = new VirtualLoop();
    private Duration perRow = Duration.ofMillis(5);
    private Duration roundTrip = Duration.ofMillis(1);
    private long freeAt;
    private long longestQueue;
    private int sent;

    private ClientSession open(int timeoutSeconds) {
        SessionLink link = new VirtualLink(loop, Duration.ofSeconds(timeoutSeconds)) {
            @Override
            public CompletableFuture<Applied> applyRequest(Bytes request) {
                sent++;
                freeAt = Math.max(freeAt, nanoTime()) + perRow.toNanos();
                longestQueue = Math.max(longestQueue, freeAt - nanoTime());
                CompletableFuture<Applied> answer = new CompletableFuture<>();
                schedule(roundTrip.plusNanos(freeAt - nanoTime()), () -> answer.complete(DONE));
                return answer;
            }
        };
        return new ClientSession(link, Duration.ofMinutes(1), null, 1, loop.clocks());
    }

    private void load(List<ClientSession> sessions, int seconds) throws InterruptedException {
        for (int step = 0; step < 100 * seconds; step++) {
            for (ClientSession session : sessions) {
                while (session.hasRoomToLoad(ROW)) {
                    var _ = session.proposeWhenRoom(ROW);
                }
            }
            loop.pass(Duration.ofMillis(10));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 600", "1, 10, 1100", "1, 120, 1100", "8, 10, 3000"})
    void loadersThatStartInTurnKeepTheStateMachineBusyAndItsQueueShort(int loaders, int timeoutSeconds, int maxMillis)
            throws InterruptedException {
        List<ClientSession> sessions = new ArrayList<>();
        while (sessions.size() < loaders) {
            sessions.add(open(timeoutSeconds));
            load(sessions, 40 / loaders);
        }

        assertThat(Duration.ofNanos(longestQueue)).isLessThan(Duration.ofMillis(maxMillis));
        assertThat(sent).isGreaterThanOrEqualTo(8_000);
    }

    @Test
    void slowLoadDoesNotInheritTheLimitOfAnEarlierFastOne() throws InterruptedException {
        List<ClientSession> session = List.of(open(10));
        perRow = Duration.ofNanos(250_000);
        load(session, 1);
        loop.pass(Duration.ofSeconds(3));

        perRow = Duration.ofMillis(5);
        load(session, 5);

        assertThat(Duration.ofNanos(longestQueue)).isLessThan(Duration.ofMillis(1_100));
    }

    @Test
    void loadSpeedsUpThroughADistantFollowerWithAShortTimeout() throws InterruptedException {
        perRow = Duration.ofNanos(10_000);
        roundTrip = Duration.ofMillis(2 * 120);

        load(List.of(open(2)), 4);

        assertThat(sent).isGreaterThan(10_000);
    }

    @Test
    void loadSpeedsUpIfARoundTripTakesAThirdOfTheTimeout() throws InterruptedException {
        perRow = Duration.ofNanos(10_000);
        roundTrip = Duration.ofMillis(333);

        load(List.of(open(1)), 6);

        assertThat(sent).isGreaterThan(5_000);
    }

    @Test
    void plainProposalsAreAllSentAtOnce() {
        ClientSession session = open(2);
        for (int i = 0; i < 10_000; i++) {
            var _ = session.propose(ROW, 0);
        }

        assertThat(sent).isEqualTo(10_000);
    }
}
