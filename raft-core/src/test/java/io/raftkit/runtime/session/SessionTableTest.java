package io.raftkit.runtime.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionResponse;
import io.raftkit.session.SessionResponse.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What each request of a session does. The state machine notes its commands, and answers with their number. */
class SessionTableTest {
    private static final Levels LEVELS = new Levels(Levels.SESSIONS, 0);

    private final List<String> applied = new ArrayList<>();
    private final List<Long> ended = new ArrayList<>();
    private SessionTable table = new SessionTable();
    private long index;

    private SessionResponse request(SessionRequest request) {
        return SessionResponse.decode(table.apply(
                ++index,
                SessionRequest.decode(request.encode()),
                LEVELS,
                command -> {
                    applied.add(command.session() + command.command().toUtf8());
                    return Bytes.utf8(Integer.toString(applied.size()));
                },
                ended::add));
    }

    private SessionResponse command(long session, long sequence, long answered) {
        return request(new SessionRequest.Apply(session, sequence, answered, Bytes.utf8("#" + sequence)));
    }

    private static SessionResponse done(int result) {
        return new SessionResponse(Status.DONE, Bytes.utf8(Integer.toString(result)));
    }

    private long open() {
        assertThat(request(new SessionRequest.Open(5_000)).status()).isEqualTo(Status.DONE);
        return index;
    }

    @Test
    void aCommandThatIsSentAgainIsAppliedOnceAndGetsItsFirstAnswer() {
        long one = open();
        long other = open();

        assertThat(command(one, 1, 0)).isEqualTo(done(1));
        assertThat(command(other, 1, 0)).isEqualTo(done(2));
        assertThat(command(one, 2, 0)).isEqualTo(done(3));

        assertThat(command(one, 1, 0)).isEqualTo(done(1));
        assertThat(command(one, 2, 0)).isEqualTo(done(3));
        assertThat(applied).containsExactly("1#1", "2#1", "1#2");
    }

    @Test
    void aCommandBeforeItsPredecessorIsNotApplied() {
        long session = open();
        assertThat(command(session, 2, 0).status()).isEqualTo(Status.TOO_EARLY);
        assertThat(command(session, 1, 0)).isEqualTo(done(1));
        assertThat(command(session, 2, 0)).isEqualTo(done(2));
    }

    /** A leader has refused the command for good, perhaps after another had applied it. */
    @Test
    void aSkippedCommandLetsTheNextOnesPassAndIsAnsweredIfItWasApplied() {
        long session = open();
        command(session, 1, 0);
        assertThat(request(new SessionRequest.Skip(session, 1, 0))).isEqualTo(done(1));
        assertThat(request(new SessionRequest.Skip(session, 2, 0)).status()).isEqualTo(Status.SKIPPED);
        assertThat(request(new SessionRequest.Skip(session, 2, 0)).status()).isEqualTo(Status.SKIPPED);
        assertThat(command(session, 2, 0).status()).as("a late copy").isEqualTo(Status.SKIPPED);
        assertThat(command(session, 3, 0)).isEqualTo(done(2));
    }

    @Test
    void onlyAnswersThatTheClientHasAreForgotten() {
        long session = open();
        for (int sequence = 1; sequence <= 4; sequence++) {
            command(session, sequence, 0);
        }
        assertThat(command(session, 5, 2)).isEqualTo(done(5));
        assertThat(command(session, 3, 2)).isEqualTo(done(3));
        assertThat(command(session, 1, 0)).as("a late copy").isEqualTo(new SessionResponse(Status.ANSWERED));
        assertThat(applied).hasSize(5);
    }

    @Test
    void anExpiredSessionAppliesNothing() {
        long session = open();
        command(session, 1, 0);
        request(new SessionRequest.Expire(1, List.of(new SessionRequest.Silent(session, index - 1))));
        assertThat(command(session, 2, 1)).as("it was not silent").isEqualTo(done(2));

        assertThat(ended).isEmpty();

        request(new SessionRequest.Expire(1, List.of(new SessionRequest.Silent(session, index))));
        assertThat(ended).containsExactly(session);

        assertThat(command(session, 2, 1).status()).isEqualTo(Status.EXPIRED);
        assertThat(command(session, 3, 1).status()).isEqualTo(Status.EXPIRED);
        assertThat(request(new SessionRequest.KeepAlive(session, 3)).status()).isEqualTo(Status.EXPIRED);
        assertThat(applied).hasSize(2);
    }

    @Test
    void aClosedSessionIsForgotten() {
        long session = open();
        request(new SessionRequest.Close(session));
        request(new SessionRequest.Close(session));
        assertThat(ended).containsExactly(session);
        assertThat(command(session, 1, 0).status()).isEqualTo(Status.EXPIRED);
        assertThat(table.all()).isEmpty();
    }

    @Test
    void aFullTableRefusesNewSessionsAndKeepsTheOthers() {
        long first = open();
        for (int i = 1; i < SessionTable.MAX_SESSIONS; i++) {
            open();
        }
        assertThat(request(new SessionRequest.Open(5_000)).status()).isEqualTo(Status.TOO_MANY_SESSIONS);
        assertThat(command(first, 1, 0)).isEqualTo(done(1));
        request(new SessionRequest.Close(first));
        open();
    }

    @Test
    void answersAreLimited() {
        long session = open();
        for (int sequence = 1; sequence <= SessionTable.MAX_ANSWERS; sequence++) {
            command(session, sequence, 0);
        }
        long next = SessionTable.MAX_ANSWERS + 1;
        assertThat(command(session, next, 0).status()).isEqualTo(Status.TOO_MANY_ANSWERS);
        assertThat(command(session, next, 1).status()).isEqualTo(Status.DONE);
    }

    @Test
    void theTableSurvivesASnapshot() throws IOException {
        long session = open();
        open();
        command(session, 1, 0);
        command(session, 2, 1);
        Bytes encoded = table.encode(LEVELS);

        table = SessionTable.decode(encoded.asInputStream(), LEVELS);

        assertThat(table.encode(LEVELS)).isEqualTo(encoded);
        assertThat(command(session, 2, 1)).isEqualTo(done(2));
        assertThat(command(session, 3, 1)).isEqualTo(done(3));
        assertThat(table.all()).hasSize(2);
        assertThatThrownBy(() -> SessionTable.decode(
                        encoded.slice(0, encoded.length() - 1).asInputStream(), LEVELS))
                .isInstanceOf(IOException.class);
    }

    @Test
    void requestsThatNoClientSendsAreRefused() {
        assertThatThrownBy(() -> SessionRequest.decode(Bytes.EMPTY)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> SessionRequest.decode(Bytes.wrap(new byte[] {10})))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> SessionResponse.decode(Bytes.wrap(new byte[] {9})))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
