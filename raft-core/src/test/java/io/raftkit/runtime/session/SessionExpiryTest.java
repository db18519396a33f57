package io.raftkit.runtime.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.EntryType;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import io.raftkit.runtime.SingleNode;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.QuietTime;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionRequest.Expire;
import io.raftkit.session.SessionRequest.Silent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a leader ends the session 1, whose timeout is 5 s and whose client is silent. */
class SessionExpiryTest {
    private static final NodeId SELF = NodeId.of("n1");

    private final VirtualLoop time = new VirtualLoop();
    private final StoppableLoop loop = new StoppableLoop();
    private final NodeSettings settings = SingleNode.settings();
    private final ReplicatedState state = new ReplicatedState(ApplicationState.of(new Text()), new EventFeed(), 0);
    private final NodeLoops loops = new NodeLoops(loop, new MemoryNetwork().transport(SELF), settings);
    private final QuietTime quiet = new QuietTime(loops, settings);
    private final LoggedRenewals renewals = new LoggedRenewals(state);
    private final SessionExpiry expiry =
            new SessionExpiry(state, renewals, loops, new Lifecycle(settings), settings, quiet);
    private final List<SessionRequest> proposed = new ArrayList<>();

    /** A loop whose process can be stopped, while the clock goes on. */
    private final class StoppableLoop extends ForwardingLoop {
        long stoppedNanos;

        StoppableLoop() {
            super(time);
        }

        @Override
        public long nanoTime() {
            return time.nanoTime() + stoppedNanos;
        }

        @Override
        public long currentTimeMillis() {
            return 0;
        }
    }

    @BeforeEach
    void open() {
        LogEntry entry = LogEntry.of(new LogId(1, 1), EntryType.SESSION, 0, new SessionRequest.Open(5_000).encode());
        state.apply(entry, new Levels(Levels.SESSIONS, 0), 0);
        lead(1);
    }

    private void lead(long term) {
        Configuration members =
                Configuration.bootstrap(List.of(Member.joining(Endpoint.parse("n1=n1"), Suffrage.VOTER)));
        expiry.roleChanged(new NodeStatus(SELF, ServerRole.LEADER, term, SELF, 1, 1, 1, 1, 0, members, 0));
        expiry.applied(proposed::add);
    }

    @Test
    void aSilentSessionEndsAfterItsTimeout() {
        time.pass(Duration.ofMillis(4_999));
        assertThat(proposed).isEmpty();
        time.pass(Duration.ofMillis(1));
        assertThat(proposed).containsExactly(new Expire(1, List.of(new Silent(1, 1))));
    }

    @Test
    void aSessionWhoseRenewalWaitsForTheStateMachineIsNotSilent() {
        Bytes renewal = SessionRequest.KeepAlive.renewal(1, 0).encode();
        renewals.appended(List.of(LogEntry.of(new LogId(1, 2), EntryType.SESSION, 0, renewal)), true);
        time.pass(Duration.ofSeconds(20));
        assertThat(proposed).isEmpty();

        renewals.applied(2);
        apply(2, SessionRequest.decode(renewal));
        time.pass(Duration.ofSeconds(6));
        assertThat(proposed).containsExactly(new Expire(1, List.of(new Silent(1, 2))));
    }

    @Test
    void aLeaderThatIsElectedBetweenTwoChecksCountsFromItsElection() {
        time.pass(Duration.ofMillis(2_300));
        lead(2);
        time.pass(Duration.ofMillis(4_999));
        assertThat(proposed).isEmpty();
        time.pass(Duration.ofMillis(1));
        assertThat(proposed).containsExactly(new Expire(2, List.of(new Silent(1, 1))));
    }

    @Test
    void aQuietLeaderChecksRarelyAndEndsSessionsOnTime() {
        open(2, 60_000);
        quiet.stepped(true);
        time.pass(Duration.ofMillis(4_999));
        assertThat(proposed).isEmpty();
        time.pass(Duration.ofMillis(1));
        assertThat(proposed).containsExactly(new Expire(1, List.of(new Silent(1, 1))));
        end(3);

        time.pass(Duration.ofSeconds(2));
        open(4, 3_000); // does not wait for the long timer of the other session
        time.pass(Duration.ofMillis(3_999));
        assertThat(proposed).isEmpty();
        time.pass(Duration.ofMillis(1));
        assertThat(proposed).containsExactly(new Expire(1, List.of(new Silent(4, 4))));
        end(5);

        time.pass(Duration.ofMillis(49_999));
        assertThat(proposed).isEmpty();
        time.pass(Duration.ofMillis(100));
        assertThat(proposed).containsExactly(new Expire(1, List.of(new Silent(2, 2))));
    }

    private void open(long index, int timeoutMillis) {
        apply(index, new SessionRequest.Open(timeoutMillis));
    }

    private void end(long index) {
        apply(index, proposed.remove(0));
    }

    private void apply(long index, SessionRequest request) {
        LogEntry entry = LogEntry.of(new LogId(1, index), EntryType.SESSION, 0, request.encode());
        state.apply(entry, new Levels(Levels.SESSIONS, 0), 0);
        expiry.applied(proposed::add);
    }

    /** A leader that is cut off hears nothing from clients, and later forwards its request to the next one. */
    @Test
    void silenceMeasuredInAnEarlierTermEndsNoSession() {
        Bytes end = new Expire(1, List.of(new Silent(1, 1))).encode();
        state.apply(LogEntry.of(new LogId(2, 2), EntryType.SESSION, 0, end), new Levels(Levels.SESSIONS, 0), 0);
        assertThat(state.sessions().size()).isEqualTo(1);
        state.apply(LogEntry.of(new LogId(1, 3), EntryType.SESSION, 0, end), new Levels(Levels.SESSIONS, 0), 0);
        assertThat(state.sessions().size()).isZero();
    }

    /** What the client has sent meanwhile is still on its way. */
    @Test
    void theTimeInWhichTheLeaderWasStoppedDoesNotCount() {
        time.pass(Duration.ofSeconds(1));
        loop.stoppedNanos = Duration.ofMinutes(1).toNanos();
        time.pass(Duration.ofSeconds(2));
        assertThat(proposed).isEmpty();
        time.pass(Duration.ofSeconds(2));
        assertThat(proposed).isNotEmpty();
    }

    @Test
    void tenThousandSessionsThatDieTogetherEndTogether() {
        for (int index = 2; index <= 10_000; index++) {
            Bytes open = new SessionRequest.Open(5_000).encode();
            state.apply(
                    LogEntry.of(new LogId(1, index), EntryType.SESSION, 0, open), new Levels(Levels.SESSIONS, 0), 0);
        }
        lead(2);

        time.pass(Duration.ofMillis(5_500));

        assertThat(proposed).hasSize(10).doesNotHaveDuplicates();
    }
}
