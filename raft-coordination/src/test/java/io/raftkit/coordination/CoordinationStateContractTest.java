package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.testkit.contract.StateMachineContract;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

public class CoordinationStateContractTest extends StateMachineContract {
    private static final String[] NAMES = {"a", "b", "c"};

    /** The index at which the feature level rises. */
    private static final long REVISED_FROM = 20;

    /** The first byte of a command is its session, or 0 if the session in the second byte ends. */
    private static final class WithSessions implements StateMachine {
        /** Its clock must not matter. */
        private final CoordinationState state = new CoordinationState(new SplittableRandom()::nextLong);

        @Override
        public List<?> wrappedStateMachines() {
            return List.of(); // it calls sessionEnded itself
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            if (command.at(0) == 0) {
                state.sessionEnded(context, command.at(1));
                return Bytes.EMPTY;
            }
            ApplyContext ofSession = new ApplyContext(
                    context.index(),
                    context.term(),
                    context.timestamp(),
                    command.at(0),
                    0,
                    context.publisher(),
                    context.index() < REVISED_FROM ? Levels.SESSIONS : Levels.NEWEST);
            return state.apply(ofSession, command.slice(1));
        }

        @Override
        public Bytes query(Bytes query) {
            return state.query(query);
        }

        @Override
        public Capture capture() {
            return state.capture();
        }

        @Override
        public void restore(InputStream source) throws IOException {
            state.restore(source);
        }
    }

    @Override
    protected StateMachine create() {
        return new WithSessions();
    }

    @Override
    protected boolean equalStatesAreWrittenAlike() {
        return true;
    }

    @Override
    protected Bytes anyCommand(RandomGenerator random) {
        byte session = (byte) random.nextInt(5);
        Bytes command = session == 0 ? Bytes.wrap(new byte[] {(byte) random.nextInt(1, 5)}) : ofSession(random);
        byte[] encoded = new byte[1 + command.length()];
        encoded[0] = session;
        command.copyTo(encoded, 1);
        return Bytes.wrap(encoded);
    }

    private static Bytes ofSession(RandomGenerator random) {
        String name = NAMES[random.nextInt(NAMES.length)];
        Bytes value = Bytes.utf8(NAMES[random.nextInt(NAMES.length)]);
        return switch (random.nextInt(16)) {
            case 9 ->
                Messages.acquire(random.nextInt(10), new PermitRequest("rw", 9, true, "", PermitRequest.Side.READ));
            case 10 ->
                Messages.acquire(random.nextInt(10), new PermitRequest("rw", 1, true, "", PermitRequest.Side.WRITE));
            case 11 -> Messages.revoke(random.nextBoolean() ? name : "lease/" + name, 1, Long.MAX_VALUE);
            case 12 ->
                new LeaseRequest(
                                "lease/" + name,
                                random.nextInt(2),
                                random.nextInt(50),
                                false,
                                random.nextInt(20),
                                "self")
                        .encode();
            case 13 -> Messages.releaseLease("lease/" + name, random.nextInt(2), random.nextInt(3));
            case 14 -> Messages.measured(List.of(new TimeLeft("lease/" + name, random.nextInt(20), random.nextInt(3))));
            case 15 -> Messages.leaveQueue(random.nextInt(10));
            case 0, 1 -> Messages.release(random.nextInt(10));
            case 2 -> Messages.add(name, random.nextInt(-3, 3));
            case 3 -> Messages.compareAndSet(name, random.nextInt(3), random.nextInt(3));
            case 4, 5 ->
                Messages.write(
                        new Maps.Key(name, NAMES[random.nextInt(NAMES.length)]),
                        (byte) random.nextInt(3),
                        value,
                        random.nextInt(4) == 0 ? null : value,
                        random.nextInt(3_000));
            default ->
                Messages.acquire(
                        random.nextInt(10),
                        new PermitRequest(name, random.nextInt(1, 3), random.nextInt(4) > 0, "self"));
        };
    }

    @Override
    protected Bytes anyQuery(RandomGenerator random) {
        String name = NAMES[random.nextInt(NAMES.length)];
        return switch (random.nextInt(7)) {
            case 5 -> Messages.queryUses("", "", 0);
            case 6 -> Messages.queryLeases();
            case 0 -> Messages.queryGrants(random.nextInt(5));
            case 1 -> Messages.queryHolder(name);
            case 2 -> Messages.queryCounter(name);
            case 3 -> Messages.queryMap(name);
            default -> Messages.queryValue(new Maps.Key(name, name));
        };
    }

    @Test
    void restoreDropsTheOldStateBeforeItReadsTheNewOne() throws IOException {
        StateMachine used = create();
        RandomGenerator random = new SplittableRandom(1);
        for (long index = 1; index <= 200; index++) {
            used.apply(new ApplyContext(index, 1, index), anyCommand(random));
        }
        StateMachine fresh = create();
        Bytes onlyFormat = captured(used).slice(0, 1);

        assertThatIOException().isThrownBy(() -> used.restore(onlyFormat.asInputStream()));
        assertThatIOException().isThrownBy(() -> fresh.restore(onlyFormat.asInputStream()));

        assertThat(captured(used)).isEqualTo(captured(fresh));
    }

    private static Bytes captured(StateMachine machine) throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        machine.capture().writeTo(target);
        return Bytes.wrap(target.toByteArray());
    }
}
