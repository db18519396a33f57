package io.raftkit.testkit.simulation.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.SessionExpiredException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.testkit.simulation.observation.AppliedCommand;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import io.raftkit.testkit.simulation.observation.Violation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Shows the oracles of sessions and weak reads a violation and a similar correct case. The session has the id 1. */
class SessionOraclesTest {
    private static final NodeId N1 = NodeId.of("n1");

    private final LogImage log = new LogImage();
    private final NodeView node =
            new NodeView(N1, log, new DiskContents(new Incarnation(new UUID(0, 0)), log, new ArrayDeque<>()));
    private final CommittedLog committedLog = new CommittedLog();
    private final AtomicLong now = new AtomicLong();

    @Test
    void aCommandOfASessionIsAppliedOnceInItsOrderAndWhileTheSessionIsOpen() {
        commit(new SessionRequest.Open(3_000));
        commit(apply(2)); // the first is missing
        commit(apply(1));
        commit(apply(1));
        commit(new SessionRequest.Skip(1, 2, 0));
        commit(apply(2));
        commit(apply(3));
        commit(new SessionRequest.Expire(1, List.of(new SessionRequest.Silent(1, 6)))); // it was not silent
        commit(apply(4));
        commit(new SessionRequest.Expire(1, List.of(new SessionRequest.Silent(1, 9))));
        commit(apply(5));

        List<Long> applied = List.of(3L, 7L, 9L);
        for (long index = 1; index <= 11; index++) {
            long at = index;
            long commands = applied.stream().filter(each -> each <= at).count();
            assertThat(committedLog.commandsUpTo(index)).isEqualTo(commands);
            if (applied.contains(index)) {
                committedLog.applied(node, applied(index, 7, commands));
            } else {
                breaks("Exactly Once", () -> committedLog.applied(node, applied(at, 7, commands)));
            }
        }
    }

    @Test
    void missingAndSwappedCommandsAreReported() {
        commit(new SessionRequest.Open(3_000));
        commit(apply(1));
        commit(apply(2));
        ExactlyOnce oracle = new ExactlyOnce(committedLog);
        oracle.applied(node, applied(2, 7, 1));
        oracle.applied(node, applied(3, 8, 2));
        oracle.applied(node, applied(2, 7, 1)); // by another node

        breaks("Exactly Once", () -> oracle.applied(node, applied(3, 8, 1)));
        ExactlyOnce swapped = new ExactlyOnce(committedLog);
        swapped.applied(node, applied(2, 8, 1));
        breaks("Exactly Once", () -> swapped.applied(node, applied(3, 7, 2)));
    }

    @Test
    void aCommandThatIsAppliedAfterItsClientSawTheSessionExpireIsReported() {
        Linearizability oracle = new Linearizability();
        ClientRequest late = new ClientRequest(7, true, N1);
        oracle.invoked(late);
        late.fail(new SessionExpiredException("expired"), false);
        oracle.completed(late);

        breaks("No Effect When Refused", () -> oracle.applied(node, applied(1, 7, 1)));
    }

    @Test
    void aSessionThatEndsBeforeItsTimeoutIsReported() {
        SessionsOutliveSilence oracle = new SessionsOutliveSilence(committedLog, 0.1, now::get);
        commit(new SessionRequest.Open(3_000));
        oracle.changed(node, status(0), status(1));
        LogEntry end = append(new SessionRequest.Expire(1, List.of(new SessionRequest.Silent(1, 1))));

        now.set(Duration.ofMillis(2_800).toNanos()); // a clock may be 10 % fast
        oracle.written(node, end.index());
        now.set(Duration.ofMillis(2_700).toNanos());
        breaks("Sessions Outlive Silence", () -> oracle.written(node, end.index()));
    }

    @Test
    void aWeakReadThatIsOlderThanDemandedIsReported() {
        WeakReads oracle = new WeakReads(committedLog, 0.1, now::get);
        commit(new SessionRequest.Open(3_000));
        commit(apply(1));
        commit(apply(2));
        now.set(100);
        oracle.completed(answered(new ClientRequest(1, true, N1), 1));
        now.set(200);
        oracle.completed(answered(new ClientRequest(2, true, N1), 2));
        now.set(300);

        for (ReadLevel level : List.of(ReadLevel.atLeast(2), ReadLevel.boundedStaleness(Duration.ofNanos(150)))) {
            oracle.completed(answered(read(oracle, level), 1));
            ClientRequest old = answered(read(oracle, level), 0);
            breaks("Read Levels", () -> oracle.completed(old));
        }
        oracle.completed(answered(read(oracle, ReadLevel.LOCAL), 0));
    }

    private static ClientRequest read(WeakReads oracle, ReadLevel level) {
        ClientRequest read = ClientRequest.query(9, N1, Bytes.EMPTY, level);
        oracle.invoked(read);
        return read;
    }

    private static ClientRequest answered(ClientRequest request, long position) {
        request.succeed(position, Bytes.EMPTY);
        return request;
    }

    private static SessionRequest apply(long sequence) {
        return new SessionRequest.Apply(1, sequence, 0, ObservedStateMachine.command(7, Bytes.EMPTY));
    }

    private static AppliedCommand applied(long index, long request, long position) {
        Bytes command = ObservedStateMachine.command(request, Bytes.EMPTY);
        return new AppliedCommand(
                new ApplyContext(index, 1, 0, 1, 0, event -> {}), 0, request, position, request, command);
    }

    private void commit(SessionRequest request) {
        long index = append(request).index();
        committedLog.changed(node, status(index - 1), status(index));
    }

    private LogEntry append(SessionRequest request) {
        LogId id = new LogId(1, log.last().index() + 1);
        LogEntry entry = LogEntry.of(id, EntryType.SESSION, 0, request.encode());
        log.apply(LogWrite.append(List.of(entry)), 1);
        return entry;
    }

    private static NodeStatus status(long commit) {
        Configuration empty = new Configuration(ClusterId.NONE, List.of());
        return new NodeStatus(N1, ServerRole.LEADER, 1, N1, commit, 0, 1, commit, 0, empty, 0);
    }

    private static void breaks(String property, ThrowingCallable violation) {
        assertThatThrownBy(violation).isInstanceOf(Violation.class).hasMessageStartingWith(property + ": ");
    }
}
