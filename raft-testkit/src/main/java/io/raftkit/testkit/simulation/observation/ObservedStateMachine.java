package io.raftkit.testkit.simulation.observation;

import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.model.TimedCommand;
import io.raftkit.session.LostResults;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateRows;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Wraps the state machine under test, and reports each applied command to the observers.
 *
 * <p>Each command starts with the number of its client request. Each result starts with the number of commands in the
 * state that gave it. Both numbers have eight bytes. With them, {@code Linearizability} checks a history without a
 * search.
 */
public class ObservedStateMachine implements StateMachine, StateRows, RiskSource {
    private final StateMachine machine;
    private final UnaryOperator<Bytes> commonPart;
    final NodeView view;
    final Observer observer;
    long lastIndex;
    long position;
    long digest;

    /** Wraps the state machine of one node. */
    public ObservedStateMachine(StateMachine machine, NodeView view, Observer observer) {
        this(machine, view, observer, UnaryOperator.identity());
    }

    /**
     * Wraps a state machine whose results may differ between nodes, except for the part that {@code commonPart}
     * extracts from a result.
     */
    public ObservedStateMachine(
            StateMachine machine, NodeView view, Observer observer, UnaryOperator<Bytes> commonPart) {
        this.machine = machine;
        this.commonPart = commonPart;
        this.view = view;
        this.observer = observer;
    }

    /** Prepends the number of the client request to a command. */
    public static Bytes command(long request, Bytes command) {
        return numbered(request, command);
    }

    /** Returns the number at the start of a command or result. */
    public static long number(Bytes numbered) {
        return numbered.asByteBuffer().getLong();
    }

    /** Returns a command or result without the number at its start. */
    public static Bytes content(Bytes numbered) {
        return numbered.slice(Long.BYTES);
    }

    private static Bytes numbered(long number, Bytes content) {
        ByteBuffer buffer = ByteBuffer.allocate(Long.BYTES + content.length()).putLong(number);
        content.writeTo(buffer);
        return Bytes.wrap(buffer.array());
    }

    /**
     * Opts out of the nodes' comparison of states at their start. It is not needed: the same supplier creates the state
     * machines of all nodes, and the oracles compare them.
     */
    @Override
    public boolean listRows(BiConsumer<Bytes, Bytes> rows) {
        return false;
    }

    @Override
    public OptionalInt check(Bytes command) {
        return machine.check(content(command));
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        Bytes result = encoded(() -> machine.apply(context, content(command)));
        long previousIndex = lastIndex;
        lastIndex = context.index();
        position++;
        digest = Hashing.of(Hashing.of(Hashing.of(digest, command), commonPart.apply(result)), context.index());
        machine.nextTimer().ifPresent(timer -> digest = Hashing.of(digest, timer.dueAt()));
        observer.applied(view, new AppliedCommand(context, previousIndex, number(command), position, digest, command));
        return numbered(position, result);
    }

    @Override
    public Bytes comparedPart(Bytes command, Bytes result) {
        return numbered(number(result), machine.comparedPart(content(command), content(result)));
    }

    @Override
    public Optional<TimedCommand<Bytes>> nextTimer() {
        return machine.nextTimer().map(timer -> timer.map(command -> numbered(AppliedCommand.TIMER, command)));
    }

    @Override
    public void sessionEnded(ApplyContext context, long session) {
        machine.sessionEnded(context, session);
    }

    @Override
    public Bytes query(Bytes query) {
        return numbered(position, encoded(() -> machine.query(query)));
    }

    @Override
    public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
        long captured = position;
        return machine.captureQuery(query).map(capture -> new QueryCapture<Bytes>() {
            @Override
            public Bytes answer() {
                return numbered(captured, encoded(capture::answer));
            }

            @Override
            public void close() {
                capture.close();
            }
        });
    }

    private Bytes encoded(Supplier<Bytes> call) {
        return LostResults.watch(observer::resultLost, call);
    }

    @Override
    public Capture capture() {
        long capturedIndex = lastIndex;
        long capturedPosition = position;
        long capturedDigest = digest;
        Capture capture = machine.capture();
        return new Capture() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                DataOutputStream header = new DataOutputStream(target);
                header.writeLong(capturedIndex);
                header.writeLong(capturedPosition);
                header.writeLong(capturedDigest);
                header.flush();
                capture.writeTo(target);
            }

            @Override
            public void close() {
                capture.close();
            }
        };
    }

    @Override
    public void restore(InputStream source) throws IOException {
        DataInputStream header = new DataInputStream(source);
        lastIndex = header.readLong();
        position = header.readLong();
        digest = header.readLong();
        machine.restore(source);
        observer.restored(view, lastIndex, digest);
    }

    /**
     * Exposes the state machine under test only if it wraps other state machines itself, because only then can it have
     * schemas (field names and types) for the node to find. A durable state machine also stays hidden if this wrapper
     * is not durable. The node would otherwise refuse two setups that simulations accept: one stateless object for all
     * nodes, and a state on disk that is never committed.
     */
    @Override
    public List<?> wrappedStateMachines() {
        boolean isNeverCommitted = machine instanceof DurableStateMachine && !(this instanceof DurableStateMachine);
        return machine.wrappedStateMachines().isEmpty() || isNeverCommitted ? List.of() : List.of(machine);
    }

    @Override
    public List<Risk> risks() {
        return RiskSource.of(machine);
    }
}
