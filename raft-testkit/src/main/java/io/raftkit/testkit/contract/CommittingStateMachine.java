package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Commits a durable state machine every 15 commands and, as a node does, at each capture and after a restore.
 */
final class CommittingStateMachine implements StateMachine {
    private static final Guarantee SIZE = new Guarantee("sizeBytes() is not negative");
    private static final Guarantee INTERVAL = new Guarantee("commitInterval() is positive");
    private static final int COMMANDS_PER_COMMIT = 15;

    private final DurableStateMachine machine;
    private int commands;

    CommittingStateMachine(DurableStateMachine machine) {
        this.machine = machine;
        Duration interval = machine.commitInterval();
        if (interval.isNegative() || interval.isZero()) {
            throw INTERVAL.violated("It is " + interval.toMillis() + " ms");
        }
    }

    private DurableStateMachine.Commit commit() {
        return machine.commit(Bytes.utf8("after " + commands));
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        Bytes result = machine.apply(context, command);
        if (++commands % COMMANDS_PER_COMMIT == 0) {
            finish(commit());
        }
        var _ = machine.isCommitDue(); // any answer is right, but a node stops if it throws
        var _ = machine.isBacklogFull();
        long size = machine.sizeBytes();
        SIZE.check(size >= 0, "It is " + size);
        return result;
    }

    @Override
    public OptionalInt check(Bytes command) {
        return machine.check(command);
    }

    @Override
    public Bytes comparedPart(Bytes command, Bytes result) {
        return machine.comparedPart(command, result);
    }

    @Override
    public Optional<TimedCommand<Bytes>> nextTimer() {
        return machine.nextTimer();
    }

    @Override
    public void sessionEnded(ApplyContext context, long session) {
        machine.sessionEnded(context, session);
    }

    @Override
    public Bytes query(Bytes query) {
        return machine.query(query);
    }

    @Override
    public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
        return machine.captureQuery(query);
    }

    @Override
    public Capture capture() {
        DurableStateMachine.Commit commit = commit();
        Capture capture = machine.capture();
        finish(commit);
        return capture;
    }

    @Override
    public void restore(InputStream source) throws IOException {
        machine.restore(source);
        finish(commit());
    }

    private static void finish(DurableStateMachine.Commit commit) {
        try {
            commit.finish();
        } catch (IOException e) {
            throw new AssertionError("a commit failed although the disk works", e);
        }
    }
}
