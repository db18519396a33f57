package io.raftkit.runtime.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionRequest.Apply;
import io.raftkit.session.SessionRequest.KeepAlive;
import io.raftkit.session.SessionRequest.Skip;
import io.raftkit.session.SessionResponse;
import io.raftkit.session.SessionResponse.Status;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What sessions remember for their handles, and its limits. Each command returns itself. */
class HistoryTest {
    private static final SessionResponse UNKNOWN = new SessionResponse(Status.ANSWERED);
    private static final Bytes MEBIBYTE = Bytes.wrap(new byte[1 << 20]);

    private Levels levels = new Levels(Levels.REVISED_RULES, 0);
    private SessionTable table = new SessionTable();
    private long index;
    private int applied;

    private SessionResponse request(SessionRequest request) {
        return SessionResponse.decode(table.apply(
                ++index,
                SessionRequest.decode(request.encode()),
                levels,
                apply -> {
                    applied++;
                    return apply.command();
                },
                ended -> {}));
    }

    private long open() {
        request(new SessionRequest.Open(5_000));
        return index;
    }

    private SessionResponse ask(long session, long ticket, Bytes command) {
        return request(new Apply(session, SessionRequest.UNORDERED, 0, ticket, command));
    }

    private void restart() throws IOException {
        Bytes encoded = table.encode(levels);
        table = SessionTable.decode(encoded.asInputStream(), levels);
        assertThat(table.encode(levels)).isEqualTo(encoded);
    }

    @Test
    void outcomesAreKnownAfterTheirAnswersWereAcknowledged() throws IOException {
        long session = open();
        request(new Apply(session, 1, 0, Bytes.utf8("a")));
        request(new Skip(session, 2, 0));
        request(new Apply(session, 3, 0, Bytes.utf8("c")));
        request(new KeepAlive(session, 2, 3, 1));
        request(new KeepAlive(session, 3));
        restart();

        assertThat(request(new Skip(session, 1, 0))).isEqualTo(SessionResponse.APPLIED_BEFORE);
        assertThat(request(new Apply(session, 2, 0, Bytes.EMPTY)).status()).isEqualTo(Status.SKIPPED);
        assertThat(request(new Skip(session, 3, 0)).result()).isEqualTo(Bytes.utf8("c"));
    }

    @Test
    void levelOneIgnoresTicketsAndKeepsNothing() {
        levels = new Levels(Levels.SESSIONS, 0);
        long session = open();
        assertThat(ask(session, 1, Bytes.EMPTY).status()).isEqualTo(Status.TOO_EARLY);
        request(new Skip(session, 1, 0, 7));
        request(new KeepAlive(session, 0, 1, 1));
        request(new KeepAlive(session, 1));
        assertThat(table.encode(levels).length()).isEqualTo(4 + 8 + 4 + 8 + 8 + 4);

        levels = new Levels(Levels.REVISED_RULES, 0);
        assertThat(request(new Skip(session, 1, 0))).isEqualTo(UNKNOWN);
        assertThat(applied).isZero();
    }

    @Test
    void ticketsWithoutGapsAreRememberedInAnyOrderWhileTheirResultsAreLimited() throws IOException {
        long session = open();
        long count = 4L * Outcomes.MAX_RUNS;
        Bytes command = MEBIBYTE.slice(0, 100);
        for (long ticket = 2; ticket <= count; ticket += 2) {
            ask(session, ticket, command);
            ask(session, ticket - 1, command);
        }
        restart();

        assertThat(table.encode(levels).length()).isLessThan((int) History.MAX_RESULT_BYTES);
        assertThat(ask(session, 1, command)).isEqualTo(SessionResponse.APPLIED_BEFORE);
        assertThat(ask(session, count, Bytes.EMPTY).result()).isEqualTo(command);
        assertThat(applied).isEqualTo(count);
    }

    @Test
    void forgottenTicketIsNeverAppliedAgain() throws IOException {
        long session = open();
        for (long run = 1; run <= Outcomes.MAX_RUNS + 1; run++) {
            ask(session, 2 * run, Bytes.EMPTY);
        }
        restart();

        assertThat(ask(session, 1, Bytes.EMPTY)).isEqualTo(UNKNOWN);
        ask(session, 2, Bytes.EMPTY);
        assertThat(applied).isEqualTo(Outcomes.MAX_RUNS + 1);
        assertThat(ask(session, 3, Bytes.EMPTY).status()).isEqualTo(Status.DONE);
    }

    @Test
    void largestHistoriesShrinkWhenAllTogetherReachTheirLimit() {
        long modest = open();
        ask(modest, 1, Bytes.utf8("a"));
        List<Long> large = LongStream.range(0, 70).mapToObj(_ -> open()).toList();
        large.forEach(session -> ask(session, 1, MEBIBYTE));

        assertThat(large.stream().filter(each -> ask(each, 1, Bytes.EMPTY).equals(SessionResponse.APPLIED_BEFORE)))
                .hasSize(7);
        assertThat(ask(modest, 1, Bytes.EMPTY).result()).isEqualTo(Bytes.utf8("a"));
    }
}
