package io.raftkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.Snapshot;
import io.raftkit.recovery.LogReplay;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.session.EventFeed;
import io.raftkit.runtime.session.ImportedState;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** An operation fails with its stream, although the state machine hides the exception. */
class HiddenStreamFailuresTest {
    @SuppressWarnings("StaticAssignmentOfThrowable") // the tests check its identity
    private static final IOException OUTAGE = new IOException("the store is not available");

    private static final class Lines extends Text {
        int count;

        Lines(int count) {
            this.count = count;
        }

        @Override
        public Capture capture() {
            int captured = count;
            return target -> {
                try (PrintWriter writer = new PrintWriter(target, false, UTF_8)) {
                    for (int i = 0; i < captured; i++) {
                        writer.println("order " + i);
                    }
                }
            };
        }

        @Override
        public void restore(InputStream source) {
            count = (int) new Scanner(source, UTF_8).useDelimiter("\n").tokens().count();
        }
    }

    /** Loses one write in the middle of a state. */
    private static final class Gap extends OutputStream {
        private int bytes;

        @Override
        public void write(int value) throws IOException {
            if (++bytes == 100_000) {
                throw OUTAGE;
            }
        }
    }

    private static ReplicatedState stateOf(StateMachine machine) {
        return new ReplicatedState(ApplicationState.of(machine), new EventFeed(), 0);
    }

    @Test
    void snapshotFails() {
        StateMachine.Capture capture = stateOf(new Lines(50_000)).capture(new Levels(Levels.NEWEST, 0));

        assertThatThrownBy(() -> capture.writeTo(new Gap())).isSameAs(OUTAGE);
    }

    @Test
    void checkpointFails() throws IOException {
        StateMachine.Capture capture = stateOf(new Lines(50_000)).captureUnlessEmpty();

        assertThatThrownBy(() -> capture.writeTo(new Gap())).isSameAs(OUTAGE);
    }

    @Test
    void replayFails() {
        assertThatThrownBy(() -> new LogReplay(new Lines(50_000)).writeTo(new Gap()))
                .isSameAs(OUTAGE);
    }

    @Test
    void importFailsAndCommitsNothing() {
        AtomicBoolean isCommitted = new AtomicBoolean();
        Object writer = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SnapshotStore.Writer.class}, (self, method, values) -> {
                    isCommitted.compareAndSet(false, method.getName().equals("commit"));
                    return method.getName().equals("output") ? new Gap() : null;
                });
        SnapshotStore store = (SnapshotStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (self, method, values) -> writer);

        assertThatThrownBy(() -> ImportedState.write(new Lines(50_000), store, 0))
                .isSameAs(OUTAGE);
        assertThat(isCommitted).isFalse();
    }

    @Test
    void restoreFails() throws IOException {
        MemorySnapshotStore store = new MemorySnapshotStore();
        Snapshot snapshot = ImportedState.write(new Lines(50_000), store, 0);
        ReplicatedState state = stateOf(new Lines(0));
        InputStream source = new FilterInputStream(store.open(snapshot)) {
            private int reads;

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                if (++reads == 10) {
                    throw OUTAGE;
                }
                return in.read(target, from, length);
            }
        };

        assertThatThrownBy(() -> state.restore(source, snapshot.metadata())).isSameAs(OUTAGE);
        assertThat(state.restoredIndex()).isZero();
    }

    @Test
    void hashFails() {
        AtomicBoolean hasFailed = new AtomicBoolean();
        StateHash.Builder hash = new StateHash.Builder(bytes -> {
            if (!hasFailed.getAndSet(true)) {
                throw new IllegalStateException("the node has stopped");
            }
        });
        StateMachine.Capture careless = target -> {
            try {
                target.write(new byte[1 << 20]);
            } catch (RuntimeException e) {
                assertThat(hasFailed).isTrue();
            }
        };

        assertThatThrownBy(() -> hash.addAll(List.of(careless), List.of())).hasMessage("the node has stopped");
    }

    @Test
    void initialStateThatExceedsItsLimitIsNotKeptInPart() throws IOException {
        Lines second = new Lines(200_000);
        StateMachines machines = StateMachines.of("a", new Text()).and("b", second);
        machines.sessionEnded(new ApplyContext(1, 1, 0, 1, 0, event -> {}, Levels.NEWEST), 1);

        machines.restore(Bytes.utf8("only the first").asInputStream());

        assertThat(second.count).isEqualTo(200_000);
    }

    @Test
    void bytesThatFollowACloseAreNotLost() throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        Text twoParts = new Text() {
            @Override
            public Capture capture() {
                return target -> {
                    new Lines(1).capture().writeTo(target);
                    new Lines(1).capture().writeTo(target);
                };
            }
        };
        StateMachines machines = StateMachines.of("a", new Text()).and("b", twoParts);
        machines.sessionEnded(new ApplyContext(1, 1, 0, 1, 0, event -> {}, Levels.NEWEST), 1);
        machines.capture().writeTo(written);
        Lines restored = new Lines(0);

        StateMachines.of("a", new Text())
                .and("b", restored)
                .restore(Bytes.wrap(written.toByteArray()).asInputStream());

        assertThat(restored.count).isEqualTo(2);
    }
}
