package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Holder;
import io.raftkit.fixtures.Text;
import io.raftkit.machines.AbsentMachines;
import io.raftkit.machines.Blocks;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.Since;
import io.raftkit.typed.SnapshotVersion;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A state machine uses the streams of snapshots inside {@link StateMachines} as it may alone. */
class SharedSnapshotsTest {
    private static final String LARGE = "x".repeat(200_000);

    /** Closes the streams that it gets, and reads ahead. */
    private static final class Closing extends Text {
        @Override
        public Capture capture() {
            Bytes state = Bytes.utf8(text());
            return target -> {
                try (target) {
                    state.writeTo(target);
                }
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            try (source) {
                super.restore(source);
            }
        }
    }

    /** Relies on what the stream of a node offers: marks, {@code available}, and reads that fill their array. */
    private static final class Demanding extends Text {
        @Override
        public void restore(InputStream source) throws IOException {
            source.mark(1);
            assertThat(source.read()).isEqualTo('x');
            source.reset();
            assertThat(source.available()).isPositive();
            byte[] state = new byte[LARGE.length()];
            assertThat(source.read(state)).isEqualTo(state.length);
            assertThat(source.available()).isZero();
            replace(Bytes.wrap(state).toUtf8());
        }
    }

    private static StateMachines three(Supplier<StateMachine> machine) {
        return StateMachines.of("a", machine.get()).and("b", machine.get()).and("c", machine.get());
    }

    private static void write(StateMachine all, String name, String text) {
        all.apply(new ApplyContext(1, 1, 1), MachinePrefix.of(name).on(Bytes.utf8(text)));
    }

    private static List<String> read(StateMachine all, String... names) {
        return List.of(names).stream()
                .map(name -> all.query(MachinePrefix.of(name).header()).toUtf8())
                .toList();
    }

    static InputStream snapshot(StateMachine machine) throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        try (Capture capture = machine.capture()) {
            capture.writeTo(written);
        }
        return Bytes.wrap(written.toByteArray()).asInputStream();
    }

    @Test
    void closingTheStreamsChangesNothing() throws IOException {
        StateMachines closing = three(Closing::new);
        StateMachines plain = three(Text::new);
        for (StateMachines all : List.of(closing, plain)) {
            write(all, "a", LARGE);
            write(all, "c", "three");
        }
        assertThat(snapshot(closing).readAllBytes())
                .as("members of earlier releases can read it")
                .isEqualTo(snapshot(plain).readAllBytes());

        StateMachines restored = three(Closing::new);
        restored.restore(snapshot(closing));
        assertThat(read(restored, "a", "b", "c")).containsExactly(LARGE, "", "three");
    }

    /** Written by the release 9a67eb78. The stream was closed once by a and d, twice by b, and not by c. */
    @Test
    void aReleasedSnapshotWithClosedStreamsIsRestored() throws IOException {
        byte[] released = HexFormat.of()
                .parseHex("9e5bd1c736a8f04200000004"
                        + "000161000000036f6e650000000000000000"
                        + "000162000000000000000000000000"
                        + "00016300000005746872656500000000"
                        + "00016400000004666f75720000000000000000");
        StateMachines all = three(Closing::new).and("d", new Closing());
        InputStream source = Bytes.wrap(released).asInputStream();

        all.restore(source);

        assertThat(read(all, "a", "b", "c", "d")).containsExactly("one", "", "three", "four");
        assertThat(source.read()).isEqualTo(-1);
    }

    @Test
    void theStreamOffersWhatThatOfANodeDoes() throws IOException {
        StateMachines all = StateMachines.of("a", new Text()).and("b", new Text());
        write(all, "a", LARGE);
        StateMachines onlyFirst = StateMachines.of("a", new Demanding());
        onlyFirst.restore(snapshot(all));
        assertThat(read(onlyFirst, "a")).containsExactly(LARGE);

        write(all, "b", LARGE);
        StateMachines both = StateMachines.of("a", new Demanding()).and("b", new Demanding());
        both.restore(snapshot(all));
        assertThat(read(both, "a", "b")).containsExactly(LARGE, LARGE);
    }

    @Test
    void aStateMachineThatTheSnapshotLacksIsEmptyAfterwards() throws IOException {
        StateMachines two = StateMachines.of("a", new Text()).and("b", new Text());
        write(two, "a", "one");
        InputStream ofFirst = snapshot(two);
        write(two, "b", "two");
        StateMachines all = three(Text::new);
        write(all, "c", "stale");

        all.restore(snapshot(two));
        assertThat(read(all, "a", "b", "c")).containsExactly("one", "two", "");

        write(all, "c", "stale");
        all.restore(ofFirst);
        assertThat(read(all, "a", "b", "c")).containsExactly("one", "", "");
    }

    private static StateMachines restored(StateMachines target, StateMachine source) throws IOException {
        target.restore(snapshot(source));
        return target;
    }

    @Test
    void onlyAStateMachineThatIsDeclaredRemovedIsDropped() throws IOException {
        StateMachines all = three(Text::new);
        write(all, "b", "two");
        write(all, "c", LARGE);
        StateMachines lacking = StateMachines.of("a", new Text()).and("c", new Text());

        assertThatThrownBy(() -> restored(lacking, all)).hasMessageContaining("has the state machine b");
        StateMachines removing = restored(lacking.removed("b"), all);
        write(removing, "b", "skipped");

        assertThat(read(restored(three(Text::new), removing), "b", "c")).containsExactly("", LARGE);
        assertThatThrownBy(() -> all.removed("b")).hasMessageContaining("b is removed");
    }

    /**
     * The snapshot of a server without b, whose state is of version 1, and has missed a command and a session's end.
     */
    private static InputStream withAbsentB(String state, long firstLost) throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        DataOutputStream target = new DataOutputStream(written);
        target.writeLong(MachinePrefix.MARK);
        target.writeInt(3);
        target.writeUTF("a");
        Blocks.write(part -> {}, target);
        target.writeUTF(AbsentMachines.MISSED.name());
        Blocks.write(
                part -> {
                    DataOutputStream missed = new DataOutputStream(part);
                    missed.writeBoolean(true);
                    missed.writeInt(1);
                    missed.writeUTF("b");
                    missed.writeInt(1);
                    missed.writeLong(firstLost);
                    missed.writeInt(2);
                    byte[] context = new byte[4 * Long.BYTES + 2 * Integer.BYTES + 1];
                    missed.write(context);
                    missed.writeInt("missed".length());
                    missed.writeBytes("missed");
                    missed.write(context);
                    missed.writeInt(-1);
                },
                target);
        target.writeUTF("b");
        Blocks.write(Bytes.utf8(state)::writeTo, target);
        return Bytes.wrap(written.toByteArray()).asInputStream();
    }

    @Test
    void anAbsentStateMachineReturnsWithItsMissedCommandsOrIsDeclaredRemoved() throws IOException {
        StateMachines all = three(() -> new Text() {
            @Override
            public void sessionEnded(ApplyContext context, long session) {
                replace(text() + ", ended");
            }
        });
        StateMachines lacking = StateMachines.of("a", new Text());

        all.restore(withAbsentB("kept, ", 0));
        lacking.removed("b").restore(withAbsentB("kept, ", 0));

        assertThat(read(all, "b")).containsExactly("kept, missed, ended");
        assertThatThrownBy(() -> lacking.restore(withAbsentB("", 0))).hasMessageContaining("has the state machine b");
    }

    @Test
    void aStateMachineThatHasMissedTooMuchReturnsOnlyIfTheLossIsAccepted() throws IOException {
        StateMachines accepting = three(Text::new).restoredByName();

        assertThatThrownBy(() -> three(Text::new).restore(withAbsentB("", 7)))
                .hasMessageContainingAll("without the state machine b", "from 7 on", "restoredByName()");
        accepting.restore(withAbsentB("", 7));
        assertThat(read(accepting, "b")).containsExactly("missed");
    }

    @Test
    void aSkippedCommandPreventsCapturesUnlessNoStateMachineCanHaveItsName() throws IOException {
        StateMachines lacking = StateMachines.of("a", new Text());
        byte[] nameless =
                ByteBuffer.allocate(Long.BYTES + 1).putLong(MachinePrefix.MARK).array();
        lacking.apply(new ApplyContext(1, 1, 1), Bytes.wrap(nameless));
        assertThat(snapshot(lacking)).isEmpty();

        write(lacking, "b", "skipped");

        assertThatThrownBy(lacking::capture).hasMessageContaining("has the state machine b");
        assertThat(snapshot(restored(lacking, new Text()))).isEmpty();
    }

    @Test
    void anAbsentStateIsRestoredUnderTheVersionThatWroteIt() throws IOException {
        StateMachines all = three(() -> new Text() {
            @Override
            public void restore(InputStream source) {
                replace("v" + Objects.requireNonNull(SnapshotScope.current()).versionInForce());
            }
        });

        new SnapshotScope(2, 2, Map.of()).restore(all, withAbsentB("", 0));

        assertThat(read(all, "a", "b")).containsExactly("v2", "v1missed");
    }

    @Test
    void aStateMachineThatCannotBeCapturedStillGetsCommands() {
        StateMachines all = three(() -> new Text() {
            @Override
            public Capture capture() {
                throw new UnsupportedOperationException();
            }
        });
        write(all, "b", "two");
        assertThat(read(all, "b")).containsExactly("two");
    }

    @Test
    void aDeclaredStateReturnsAfterAnAbsenceAndIsResetToItsInitialValue() throws IOException {
        record Limits(long count, @Since(2) long limit) {}
        Holder<Limits> holder = new Holder<>(new Limits(0, 100)) {
            @Override
            public String apply(ApplyContext context, String command) {
                set(new Limits(get().count() + 1 + SnapshotVersion.inForce().orElse(0), get().limit()));
                return "";
            }
        };
        StateMachines both = StateMachines.of("a", new Text())
                .and("b", new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT).stateMachine(holder));

        new SnapshotScope(2, 2, Map.of()).restore(both, withAbsentB("{\"count\":1}", 0));
        assertThat(holder.get()).isEqualTo(new Limits(2, 100));
        new SnapshotScope(2, 2, Map.of()).run(() -> restored(both, StateMachines.of("a", new Text())));
        assertThat(holder.get()).isEqualTo(new Limits(0, 100));
    }
}
