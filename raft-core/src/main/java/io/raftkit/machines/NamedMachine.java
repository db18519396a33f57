package io.raftkit.machines;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.Risk;
import io.raftkit.model.TimedCommand;
import io.raftkit.phrases.Log;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.shapes.StrictStreams;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.TimerSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One of several {@code StateMachines}. Any state machine but the first may be missing from a snapshot, and must be
 * reset when that snapshot is restored. State machines have no reset method, so the initial state is captured before
 * the first change.
 */
public final class NamedMachine implements RiskSource {
    private static final Log LOG = Log.of(NamedMachine.class);
    private static final int MAX_INITIAL_BYTES = 1 << 20;

    private final MachinePrefix address;
    private final StateMachine machine;
    private final int since;
    private final boolean isFirst;

    private boolean isChanged;
    private volatile List<Risk> risks = List.of();

    /**
     * The state before the first change; null until then, or if it could not be captured. Captured outside any
     * {@link SnapshotScope}.
     */
    private @Nullable Bytes initial;

    private NamedMachine(MachinePrefix address, StateMachine machine, int since, boolean isFirst) {
        this.address = address;
        this.machine = machine;
        this.since = since;
        this.isFirst = isFirst;
    }

    public static NamedMachine first(MachinePrefix address, StateMachine machine) {
        return new NamedMachine(address, machine, 0, true);
    }

    /** A state machine other than the first, which is active from the application version {@code since} on. */
    public static NamedMachine further(MachinePrefix address, StateMachine machine, int since) {
        return new NamedMachine(address, machine, since, false);
    }

    public MachinePrefix address() {
        return address;
    }

    /** The application version that introduces the state machine. */
    public int since() {
        return since;
    }

    public boolean isFirst() {
        return isFirst;
    }

    /** The state machine, for calls that do not change it. */
    public StateMachine machine() {
        return machine;
    }

    /**
     * The state machine, for a call that may change it. Captures the initial state beforehand if {@link #reset} may
     * need it.
     */
    public StateMachine toChange() {
        if (!isChanged && !isFirst && initial == null) {
            SnapshotScope.outside(() -> {
                initial = captureInitial();
                return machine;
            });
        }
        isChanged = true;
        return machine;
    }

    /** Whether all members had the state machine when an entry was proposed. */
    public boolean isInForce(ApplyContext context) {
        return context.applicationVersion() >= since;
    }

    /** A snapshot omits a state machine that is not active yet, because the server lacks it after a rollback. */
    public boolean isCaptured() {
        SnapshotScope scope = SnapshotScope.current();
        return scope == null || since <= scope.versionInForce();
    }

    /**
     * The context of an entry for this state machine, which puts its {@link MachinePrefix} on the events it publishes.
     */
    public ApplyContext contextOf(ApplyContext context) {
        return context.withPublisher(
                event -> context.publish(isFirst ? Events.ofFirst(address, event) : address.on(event)));
    }

    /**
     * Adds the {@link MachinePrefix} to timer commands. Commands of the first state machine get none unless they
     * already begin with a prefix, so that members with a plain state machine can apply them.
     */
    public TimerSource<Bytes> addressed(TimerSource<Bytes> timers) {
        UnaryOperator<Bytes> addressing =
                command -> isFirst && MachinePrefix.in(command) == null ? command : address.on(command);
        return new TimerSource<>() {
            @Override
            public Optional<TimedCommand<Bytes>> nextTimer() {
                return timers.nextTimer().map(timer -> timer.map(addressing));
            }
        };
    }

    /**
     * Resets this state machine if it is not active yet. At feature levels below {@link Levels#REVISED_RULES}, even an
     * inactive state machine is notified when a session ends, which may change its state. The number of notifications
     * that a server replays depends on its snapshot, so the replicas would diverge without the reset.
     */
    public void resetUnlessInForce(int applicationVersion) {
        if (isChanged && initial != null && applicationVersion < since) {
            try {
                reset();
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "the state machine " + address.name() + " cannot restore its initial state", e);
            }
        }
    }

    /** Returns a changed state machine to its initial state, or reports a risk if that state was not captured. */
    public void reset() throws IOException {
        if (isChanged && initial != null) {
            InputStream state = initial.asInputStream();
            SnapshotScope.outside(() -> {
                machine.restore(state);
                return machine;
            });
            isChanged = false;
        } else if (isChanged) {
            String problem = "the snapshot lacks the state machine " + address.name()
                    + ", which keeps its present state on this server: restart the server to empty it";
            LOG.warn("{}", problem);
            risks = List.of(new Risk(Risk.Kind.STATE_IN_DOUBT, problem));
        }
    }

    private @Nullable Bytes captureInitial() {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (Capture capture = machine.capture()) {
            StrictStreams.write(capture, new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                    write(new byte[] {(byte) value}, 0, 1);
                }

                @Override
                public void write(byte[] source, int offset, int count) throws IOException {
                    if (count > MAX_INITIAL_BYTES - state.size()) {
                        throw new IOException("the initial state exceeds " + MAX_INITIAL_BYTES + " bytes");
                    }
                    state.write(source, offset, count);
                }
            });
            return Bytes.wrap(state.toByteArray());
        } catch (IOException | RuntimeException e) {
            // Not fatal, just as a failed capture does not stop a node with a single state machine.
            LOG.info(
                    "the initial state of the state machine {} is not kept: {}. If this server later restores a"
                            + " snapshot that lacks this state machine, only a restart can reset it",
                    address.name(),
                    e.toString());
            return null;
        }
    }

    @Override
    public List<Risk> risks() {
        return risks;
    }
}
