package io.raftkit.runtime.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Text;
import io.raftkit.model.EntryType;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionRequest.Close;
import io.raftkit.session.SessionRequest.Expire;
import io.raftkit.session.SessionRequest.KeepAlive;
import io.raftkit.session.SessionRequest.Silent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which renewals a leader confirms before it applies them. The sessions 1 and 2 are open in the applied state. */
class LoggedRenewalsTest {
    private final ReplicatedState state = new ReplicatedState(ApplicationState.of(new Text()), new EventFeed(), 0);
    private final LoggedRenewals renewals = new LoggedRenewals(state);

    @BeforeEach
    void open() {
        apply(follow(1, 1, new SessionRequest.Open(5_000)));
        apply(follow(1, 2, new SessionRequest.Open(5_000)));
    }

    private LogEntry follow(long term, long index, SessionRequest request) {
        LogEntry entry = LogEntry.of(new LogId(term, index), EntryType.SESSION, 0, request.encode());
        renewals.appended(List.of(entry), false);
        return entry;
    }

    private LogEntry renew(long term, long index, long session) {
        LogEntry entry = LogEntry.of(
                new LogId(term, index),
                EntryType.SESSION,
                0,
                KeepAlive.renewal(session, 0).encode());
        renewals.appended(List.of(entry), true);
        return entry;
    }

    private void apply(LogEntry entry) {
        state.apply(entry, new Levels(Levels.SESSIONS, 0), 0);
        renewals.applied(entry.index());
    }

    private List<Long> commit(long term, long index) {
        List<Long> confirmed = new ArrayList<>();
        renewals.committed(index, term, (entry, applied) -> confirmed.add(entry.index()));
        return confirmed;
    }

    @Test
    void aRenewalIsConfirmedOnceWhenItIsCommitted() {
        renew(1, 3, 1);
        renew(1, 4, 2);

        assertThat(commit(1, 3)).containsExactly(3L);
        assertThat(commit(1, 4)).containsExactly(4L);
    }

    @Test
    void anInheritedCloseHoldsBackOnlyTheRenewalsOfItsSession() {
        follow(1, 3, new Close(1));
        renew(2, 4, 1);
        renew(2, 5, 2);

        assertThat(commit(2, 5)).containsExactly(5L);
    }

    @Test
    void anExpiryHoldsBackRenewalsUntilItHasEndedNothing() {
        LogEntry heard = follow(1, 3, new KeepAlive(2, 0));
        LogEntry expiry = follow(1, 4, new Expire(1, List.of(new Silent(1, 1), new Silent(2, 2))));
        renew(2, 5, 1);
        renew(2, 6, 2);
        assertThat(commit(2, 6)).isEmpty();

        apply(heard);
        apply(expiry);
        renew(2, 7, 1);
        renew(2, 8, 2);
        assertThat(commit(2, 8)).containsExactly(8L);
    }

    @Test
    void entriesFromBeforeTheStartMayEndAnySession() {
        LogEntry first = renew(2, 10, 1);
        assertThat(commit(2, 10)).isEmpty();

        apply(first);
        renew(2, 11, 1);
        assertThat(commit(2, 11)).containsExactly(11L);
    }

    @Test
    void entriesThatASnapshotReplacesMayEndAnySession() {
        follow(1, 3, new KeepAlive(1, 0));
        renewals.skipTo(3);
        renew(2, 4, 1);

        assertThat(commit(2, 4)).isEmpty();
    }

    @Test
    void aStateThatHasGoneBackConfirmsNothing() {
        renewals.applied(1);
        renew(1, 3, 1);

        assertThat(commit(1, 3)).isEmpty();
    }

    @Test
    void replacedEntriesAreForgotten() {
        follow(1, 3, new Close(1));
        renew(2, 4, 2);
        assertThat(renewals.hasRenewalOf(2)).isTrue();

        renew(4, 3, 1);

        assertThat(renewals.hasRenewalOf(2)).isFalse();
        assertThat(commit(4, 4)).containsExactly(3L);
    }

    /** A step of the core may report the commit before the entries that replace the renewal. */
    @Test
    void theCommitOfALaterLeaderConfirmsNothing() {
        renew(1, 3, 1);

        assertThat(commit(2, 3)).isEmpty();
    }

    @Test
    void otherKeepAlivesWaitForTheStateMachine() {
        renewals.appended(
                List.of(LogEntry.of(new LogId(1, 3), EntryType.SESSION, 0, new KeepAlive(1, 0).encode())), true);

        assertThat(commit(1, 3)).isEmpty();
    }
}
