package io.raftkit.runtime.checksum;

import static io.raftkit.runtime.checksum.RunChecksums.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.StateMachines;
import io.raftkit.fixtures.Counter;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.io.InputStream;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RunChecksumsTest {
    private static final Bytes COMMAND = Bytes.utf8("command");

    private static void apply(RunChecksums checksums, long first, long last) {
        StateMachine machine = new Counter();
        for (long index = first; index <= last; index++) {
            checksums.addResult(machine, COMMAND, Bytes.utf8("result " + index % 7));
            checksums.applied(index);
        }
    }

    private static long of(StateMachine machine, Bytes command, String result, Bytes... events) {
        RunChecksums checksums = new RunChecksums(true);
        List.of(events).forEach(checksums::addEvent);
        checksums.addResult(machine, command, Bytes.utf8(result));
        checksums.applied(1);
        return checksums.at(1);
    }

    private static long of(String result, Bytes... events) {
        return of(new Counter(), COMMAND, result, events);
    }

    @Test
    void withoutAStoredPositionARestoredNodeKnowsOnlyTheRunsThatItAppliedWhole() {
        RunChecksums whole = new RunChecksums(true);
        apply(whole, 1, 800);
        for (long snapshot : new long[] {257, 300, 511, 512}) {
            RunChecksums restored = new RunChecksums(true);
            apply(restored, 1, 256);
            restored.restored(snapshot, RunChecksums.Position.NONE);
            apply(restored, snapshot + 1, 800);

            assertThat(LongStream.of(256, 400, 512, 801).map(restored::at)).containsOnly(UNKNOWN);
            for (long index : new long[] {513, 768, 800}) {
                assertThat(restored.at(index)).isEqualTo(whole.at(index)).isNotEqualTo(UNKNOWN);
            }
        }
    }

    @Test
    void aStoredPositionContinuesTheRunAndTheFingerprint() {
        RunChecksums whole = new RunChecksums(true);
        apply(whole, 1, 300);
        RunChecksums restored = new RunChecksums(true);
        restored.restored(300, whole.position());
        apply(whole, 301, 600);
        apply(restored, 301, 600);

        assertThat(restored.at(300)).isEqualTo(UNKNOWN);
        assertThat(restored.at(301)).isEqualTo(whole.at(301)).isNotEqualTo(UNKNOWN);
        assertThat(restored.fingerprint()).isEqualTo(whole.fingerprint());
    }

    @Test
    void aRunThatAnotherVersionBeganIsComparableOnlyWithThatVersionUntilARestart() {
        RunChecksums checksums = new RunChecksums(true);
        checksums.restored(300, new RunChecksums.Position(7, 1, 0, 0));
        apply(checksums, 301, 310);
        checksums.restart(false);
        apply(checksums, 311, 320);

        assertThat(checksums.at(310)).isEqualTo(UNKNOWN);
        assertThat(checksums.at(310, 7)).isNotEqualTo(UNKNOWN);
        assertThat(checksums.at(311)).isNotEqualTo(UNKNOWN);
    }

    @Test
    void oldChecksumsAreForgottenAndNeverConfusedWithNewOnes() {
        RunChecksums checksums = new RunChecksums(true);
        LongStream.rangeClosed(1, 512).forEach(checksums::applied);
        long second = checksums.at(512);
        long last = 8193L * 256;
        LongStream.rangeClosed(513, last).forEach(checksums::applied);

        assertThat(checksums.at(256)).isEqualTo(UNKNOWN);
        assertThat(checksums.at(512)).isEqualTo(second);
        assertThat(checksums.at(last - 1025)).isEqualTo(UNKNOWN);
        assertThat(checksums.at(last - 1023)).isNotEqualTo(UNKNOWN);
    }

    @Test
    void everyByteAndTheOrderOfEventsCount() {
        Bytes a = Bytes.utf8("a");
        Bytes b = Bytes.utf8("b");

        assertThat(List.of(of(""), of("\0"), of("a"), of("", a), of("", Bytes.EMPTY), of("", a, b), of("", b, a)))
                .doesNotHaveDuplicates()
                .doesNotContain(of("", Bytes.utf8("ab")));
    }

    @Test
    void theNameInFrontOfAnEventDoesNotCount() {
        assertThat(of("r", MachinePrefix.of("orders").on(COMMAND))).isEqualTo(of("r", COMMAND));
    }

    @Test
    void reasonsOfRefusalsAreLeftOutUnderEveryWrapper() {
        StateMachine all = StateMachines.of("first", typed())
                .and("second", typed())
                .and("inner", StateMachines.of("typed", typed()));
        Bytes second = MachinePrefix.of("second").on(COMMAND);
        Bytes inner = MachinePrefix.of("inner").on(COMMAND);
        Bytes unknown = MachinePrefix.of("unknown").on(COMMAND);

        assertThat(of(typed(), COMMAND, "\0this"))
                .isEqualTo(of(typed(), COMMAND, "\0that"))
                .isEqualTo(of(all, COMMAND, "\0other"))
                .isEqualTo(of(all, unknown, "\0not all members have it"))
                .isNotEqualTo(of(typed(), COMMAND, "\1"))
                .isNotEqualTo(of(typed(), COMMAND, ""));
        assertThat(of(all, second, "\1\0this")).isEqualTo(of(all, second, "\1\0that"));
        assertThat(of(all, inner, "\1\0this")).isEqualTo(of(all, inner, "\1\0that"));
        assertThat(of(all, second, "\1\1this")).isNotEqualTo(of(all, second, "\1\1that"));
    }

    @Test
    void aResultInBytesIsNeverTakenForARefusal() {
        StateMachine all = StateMachines.of("first", new Counter()).and("second", new Counter());
        Bytes second = MachinePrefix.of("second").on(COMMAND);

        assertThat(of("\0this")).isNotEqualTo(of("\0that"));
        assertThat(of(all, COMMAND, "\0this")).isEqualTo(of("\0this"));
        assertThat(of(all, second, "\1\0this")).isNotEqualTo(of(all, second, "\1\0that"));
        assertThat(of(all, second, "\1\0")).isNotEqualTo(of(all, second, "\0refused"));
    }

    @Test
    void theWholeResultCountsIfTheStateMachineThrows() {
        StateMachine failing = new Counter() {
            @Override
            public Bytes comparedPart(Bytes command, Bytes result) {
                throw new IllegalStateException();
            }
        };

        assertThat(of(failing, COMMAND, "result")).isEqualTo(of("result"));
    }

    /** Members of different releases compare these numbers. */
    @Test
    void theArithmeticNeverChanges() {
        assertThat(of("result", Bytes.utf8("event"))).isEqualTo(0xB2A264B2C566E8E9L);
    }

    private static StateMachine typed() {
        return new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT).stateMachine(new TypedStateMachine<>() {
            @Override
            public String apply(ApplyContext context, String command) {
                return command;
            }

            @Override
            public String query(String query) {
                return query;
            }

            @Override
            public Capture capture() {
                return target -> {};
            }

            @Override
            public void restore(InputStream source) {}
        });
    }
}
