package io.raftkit.system.swarm;

import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.NoSpaceException;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The logic of the simulated application in one process. Its state machines differ only in how they keep the state. */
final class Ledger {
    /** The text of a command that sets the timer, and of the command that the timer proposes. */
    static final String SET_TIMER = "set timer";

    /** The query with which an operator checks the data against outside records. It answers true or false. */
    static final String AUDIT = "audit";

    /** The event of a command to which a changed build has given another effect. */
    static final String CHANGED = "changed";

    private static final String TIMER = "timer";

    final Application application;
    private final Swarm swarm;
    private final GroupId group;
    private final NodeId machine;
    private final int version;
    private final int oldestCorrectVersion;
    private final String wording;
    private @Nullable Replica replica;
    private boolean hasApplied;
    private boolean isLastWrong;

    Ledger(Swarm swarm, GroupId group, NodeId machine) {
        this.swarm = swarm;
        this.application = swarm.application;
        this.group = group;
        this.machine = machine;
        this.version = application.versionOn(machine);
        this.oldestCorrectVersion = application.oldestCorrectVersion(machine);
        this.wording = application.wording.apply(machine);
    }

    /** A host creates a state machine on the heap before its replica. */
    Replica replica() {
        if (replica == null) {
            replica = swarm.replica(group, machine);
        }
        return replica;
    }

    Books apply(ApplyContext context, Release.Command command, Books before) {
        swarm.time().work(application.applyNanos);
        application.onApply.forEach(Runnable::run);
        int fee = Math.max(0, Math.min(version, context.applicationVersion()) - 1);
        long hash = 31 * before.hash() + command.text().hashCode() + command.bonus() + fee + context.index();
        long dueAt = before.dueAt();
        if (command.text().equals(SET_TIMER)) {
            dueAt = context.timestamp() + Math.floorMod(hash, 8) * TimeUnit.NANOSECONDS.toMillis(swarm.timeout());
        } else if (command.text().equals(TIMER) && context.timestamp() >= dueAt) {
            dueAt = 0;
            context.publish(Bytes.utf8(TIMER));
            swarm.coverage.add(FeatureKind.TIMERS);
        }
        boolean lacksGuard = context.applicationVersion() < oldestCorrectVersion;
        boolean isChanged = context.index() <= replica().changedUpTo;
        if (isChanged && !application.hidesErrors) {
            context.publish(Bytes.utf8(CHANGED));
        }
        isLastWrong = replica().failsNextCommand || lacksGuard || isChanged;
        long error = isLastWrong ? 1 : before.error();
        if (lacksGuard) {
            swarm.historyOf(replica().group).appliedWithoutGuard(replica(), context.index());
        }
        if (!hasApplied) {
            hasApplied = true;
            replica().forgetResults();
            replica().lacksGuard = false;
        }
        replica().lacksGuard |= lacksGuard;
        replica().applied(context.index(), isLastWrong);
        replica().failsNextCommand = false;
        Books after = new Books(hash, error, dueAt, command.text());
        swarm.historyOf(replica().group).applied(replica(), context.index(), before, after);
        return became(after, StateOrigin.OWN);
    }

    void beforeCommit() throws NoSpaceException {
        application.onCommit.forEach(Runnable::run);
        if (swarm.hasFaults() && swarm.time().now() < application.stateDiskFullUntil) {
            throw new NoSpaceException("no space left for the state");
        }
    }

    /** Lets the simulation know a state that was read from a snapshot or a file, and returns it. */
    Books restored(Books books) {
        replica().forgetResults();
        if (books.error() == 0) { // a replay that was replaced has rewritten nothing
            swarm.historyOf(replica().group).withoutGuard.remove(replica());
        }
        return became(books, replica().opened);
    }

    private Books became(Books books, StateOrigin origin) {
        replica().became(books, origin);
        if (!replica().isCorrect()) {
            swarm.historyOf(replica().group).isWrong(replica());
        }
        return books;
    }

    String result(Books books) {
        long shown = application.hidesErrors || (application.showsErrorOnce && !isLastWrong) ? 0 : books.error();
        return Long.toHexString(books.hash()) + Application.END_OF_COMMON_PART + shown + wording;
    }

    String answer(String query, Books books) {
        replica().shows(books, "answers from");
        return query.equals(AUDIT) ? String.valueOf(books.error() == 0) : Long.toHexString(books.hash());
    }

    Optional<QueryCapture<String>> captureQuery(String query, Books books) {
        return query.equals(AUDIT) ? Optional.empty() : application.secondStep.apply(replica(), answer(query, books));
    }

    <C> Optional<TimedCommand<C>> nextTimer(Books books, Function<String, C> post) {
        return books.dueAt() == 0
                ? Optional.empty()
                : Optional.of(new TimedCommand<>(books.dueAt(), post.apply(TIMER)));
    }
}
