package io.raftkit.typed.state;

import io.raftkit.model.Bytes;
import io.raftkit.shapes.Change;
import io.raftkit.shapes.DescribedState;
import io.raftkit.shapes.Schema;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.shapes.WriteGuard;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.json.StateRules;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The type of a declared state (one immutable value, whose snapshots RaftKit writes), with its initial and current
 * value. Thread-safe, except for the current value.
 */
@SuppressWarnings("unchecked") // the adapter returns values of type S
public final class StateType<S> implements DescribedState {
    private static final int BUFFER_BYTES = 32 << 10;

    private final TypeAdapter adapter;
    private final @Nullable FormerState former;
    private final Schema.Decoder shapes = new Schema.Decoder(Schema.JSON);
    private final Schema schema;
    private final Bytes shape;
    private final S initial;
    private final WriteGuard guard = new WriteGuard();
    private S current;

    /** Throws {@link IllegalArgumentException} if a snapshot could not restore values of the type unchanged. */
    public StateType(Type type, S initial) {
        this.adapter = TypeAdapters.of(type);
        this.former = FormerState.of(adapter);
        this.schema = StateSchema.of(adapter);
        this.shape = schema.encode(Schema.JSON);
        this.initial = freeze(initial, null);
        this.current = this.initial;
    }

    @Override
    public Bytes shape() {
        return shape;
    }

    @Override
    public List<Change> changesSince(Bytes recorded) {
        return shapes.decode(recorded)
                .map(earlier -> former != null && FormerState.isBare(earlier) ? former.wrap(earlier) : earlier)
                .map(earlier -> StateRules.changes(earlier, schema))
                .orElse(List.of());
    }

    /** Not supported: a state is streamed, and {@link #write} detects data loss while writing. */
    @Override
    public Optional<Change> lossAt(Bytes value, Bytes shapeOfReader) {
        throw new UnsupportedOperationException("lossAt is supported for commands, not for a state");
    }

    public S initial() {
        return initial;
    }

    @Override
    public S current() {
        return current;
    }

    @Override
    public Value captureExactly() {
        S state = current;
        return new Value() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                write(state, target, null);
            }

            @Override
            public long hash(IntConsumer throttle) throws IOException {
                return new ValueHash(throttle).of(adapter, state);
            }

            @Override
            @SuppressWarnings("ReferenceEquality") // equals would visit the whole state, and ignore the order of maps
            public boolean isWrittenBy(Capture capture) {
                return capture instanceof Captured<?> other
                        && other.type == StateType.this
                        && other.state == state
                        && (other.scope == null
                                || shape.equals(other.scope.recorded().get(other.type)));
            }
        };
    }

    /** The capture of a state for a snapshot, which omits the fields that are not active in {@code scope}. */
    public record Captured<T>(
            StateType<T> type, T state, @Nullable SnapshotScope scope) implements Capture {
        @Override
        public void writeTo(OutputStream target) throws IOException {
            type.write(state, target, scope);
        }
    }

    @Override
    public WriteGuard guard() {
        return guard;
    }

    public void setCurrent(S frozen) {
        guard.require("setState");
        current = frozen;
    }

    @Override
    public Optional<String> additionUsedSince(Object earlier, SnapshotScope scope) {
        try {
            new ChangeCheck().check(adapter, current, earlier, initial, readerSchema(scope));
            return Optional.empty();
        } catch (IOException e) {
            String addition = e instanceof Mismatch mismatch ? mismatch.addition() : null;
            return Optional.of(addition != null ? addition : "a new field (" + e.getMessage() + ")");
        }
    }

    /** Makes a state immutable. Parts that already are, such as those of {@code previous}, are not copied. */
    public S freeze(S state, @Nullable S previous) {
        Objects.requireNonNull(state, "a declared state must not be null");
        Nesting nesting = new Nesting();
        return (S)
                (adapter instanceof RecordAdapter record
                        ? record.freeze(state, previous, nesting)
                        : adapter.freeze(state, nesting));
    }

    /** Writes an immutable state so that the active application version can read it. Leaves the stream open. */
    public void write(S state, OutputStream target, @Nullable SnapshotScope scope) throws IOException {
        JsonOutput out = new JsonOutput(target, BUFFER_BYTES);
        if (former != null && scope != null && isBefore(former, scope)) {
            former.write(state, initial, out, readerSchema(scope));
        } else {
            if (former != null) {
                target.write(FormerState.RECORD_MARK);
            }
            RecordAdapter.write(adapter, state, initial, out, scope == null ? ReaderSchema.SELF : readerSchema(scope));
        }
        out.drain();
    }

    /** Whether the state still has its old type, from before it became a record, at the snapshot's last entry. */
    private boolean isBefore(FormerState conversion, SnapshotScope scope) {
        return shapes.decode(scope.recorded().getOrDefault(this, Bytes.EMPTY))
                .map(FormerState::isBare)
                .orElse(scope.versionInForce() < conversion.version());
    }

    private ReaderSchema readerSchema(SnapshotScope scope) {
        return former != null && isBefore(former, scope) ? former.wrap(readers(scope)) : readers(scope);
    }

    private ReaderSchema readers(SnapshotScope scope) {
        Bytes recorded = scope.recorded().getOrDefault(this, Bytes.EMPTY);
        if (recorded.equals(shape)) {
            return ReaderSchema.SELF;
        }
        return shapes.decode(recorded)
                .<ReaderSchema>map(inForce -> new RecordedReaderSchema(inForce, inForce.root()))
                .orElseGet(() -> new ReaderSchema.OfVersion(scope.versionInForce(), isEarlier(scope)));
    }

    /** Reads a state to the end of the stream, and returns it deeply immutable. */
    public S read(InputStream source, @Nullable SnapshotScope scope) throws IOException {
        JsonInput in = new JsonInput(source, scope == null ? Origin.UNKNOWN : origin(scope));
        Object state;
        if (former != null && !in.isAt(FormerState.RECORD_MARK) && (scope == null || isBefore(former, scope))) {
            state = former.read(initial, in);
        } else {
            state = adapter instanceof RecordAdapter
                    ? RecordAdapter.read(adapter, initial, in)
                    : adapter.readNullable(in);
        }
        if (state == null) {
            throw Mismatch.expected("a state, but found null");
        }
        in.expectEnd();
        return (S) state;
    }

    private Origin origin(SnapshotScope scope) {
        return new Origin(scope.recorded().containsKey(this) ? 0 : scope.versionInForce(), isEarlier(scope));
    }

    private static boolean isEarlier(SnapshotScope scope) {
        return scope.versionInForce() < scope.ownVersion();
    }
}
