package io.raftkit.typed;

import io.raftkit.shapes.Described;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.state.StateType;
import io.raftkit.typed.state.StateType.Captured;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A {@link TypedStateMachine} whose state is one immutable value, and which needs no code for snapshots.
 *
 * <pre>{@code
 * record Deposit(String account, long amount) {}
 * record State(PersistentMap<String, Long> balances) {}
 *
 * final class Bank extends DeclaredStateMachine<Deposit, String, Long, State> {
 *     Bank() {
 *         super(new State(PersistentMap.empty()));
 *     }
 *
 *     public Long apply(ApplyContext context, Deposit deposit) {
 *         long balance = query(deposit.account()) + deposit.amount();
 *         setState(new State(state().balances().with(deposit.account(), balance)));
 *         return balance;
 *     }
 *
 *     public Long query(String account) {
 *         return state().balances().getOrDefault(account, 0L);
 *     }
 * }
 * }</pre>
 *
 * <p>Make the state a record, so that it can gain fields. {@link WholeStateBefore} migrates an existing state of
 * another type to a record.
 *
 * <p>A state consists of records, enums, sealed interfaces of those, {@code PersistentMap}, {@code List}, {@code Set},
 * {@code Map}, {@code SequencedSet}, {@code SequencedMap}, optionals, primitives, strings, {@code BigInteger},
 * {@code BigDecimal}, {@code UUID}, {@code URI}, {@code Currency}, {@code Bytes} and the values of {@code java.time}.
 * Use {@code PersistentMap} for any collection that grows, because other collections are copied on every change.
 *
 * <p>A record, enum or final class with {@code @JsonValue}, such as an id, is stored as that simple value. Unless it is
 * an enum, it needs {@code equals}, final fields of simple types, and a constructor or {@code @JsonCreator} that takes
 * the value. Snapshots fail while the state holds an object that would not come back equal, such as an id of null. An
 * annotation that is only inherited from an interface does not count.
 *
 * <p>A snapshot holds only the state, so each instance field of your class must be {@code transient}: a setting, a
 * service, or a cache that {@link #restore} rebuilds.
 *
 * <p>Capturing a snapshot only copies the reference to the state. The state is then streamed in the format of
 * {@link JsonCodec}, without any new fields that the cluster's active application version does not know. If a command
 * uses a new field or type in the state before its version is active, the node stops. So guard such code with
 * {@code context.applicationVersion()}. On the module path, open the package of your records to
 * {@code io.raftkit.core}.
 *
 * <p>Keys may be records, and neither their length nor the state's nesting is limited.
 *
 * @param <S> the type of the state
 */
public abstract class DeclaredStateMachine<C, Q, R, S> implements TypedStateMachine<C, Q, R> {
    // No method of this class is final, so that a Spring proxy can delegate every call to its target.
    private final StateType<S> type;

    /**
     * Sets the initial state, which must be the same on all nodes. The state type is taken from your {@code extends}
     * clause.
     *
     * @throws IllegalArgumentException if a snapshot could not restore the type unchanged, or your class has an
     *     instance field that is not {@code transient}; the message names the field
     */
    protected DeclaredStateMachine(S initial) {
        for (Class<?> each = getClass(); each != DeclaredStateMachine.class; each = each.getSuperclass()) {
            requireTransientFields(each);
        }
        this.type = new StateType<>(declaredType(getClass(), initial), initial);
    }

    private static void requireTransientFields(Class<?> machine) {
        Field[] fields;
        try {
            fields = machine.getDeclaredFields();
        } catch (LinkageError _) {
            return; // the type of a field belongs to an optional library that is absent
        }
        for (Field field : fields) {
            // The author cannot mark a generated field, whose name has a $ (JLS 3.8), except for a Kotlin delegate.
            String name = field.getName().replaceFirst("\\$delegate$", "");
            boolean isGenerated = machine.isSynthetic() || field.isSynthetic() || name.contains("$");
            if (!isGenerated && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
                throw new IllegalArgumentException("the field " + name + " of " + machine.getName() + " is in no"
                        + " snapshot, so a restart would lose its value. Move it into the state, or mark it transient"
                        + " (in Kotlin, " + (name.equals(field.getName()) ? "@Transient" : "@delegate:Transient")
                        + ") if it is a setting, a service or a cache");
            }
        }
    }

    /** Resolves the type argument {@code S}. If it is still a type variable, tries the class of the initial record. */
    private static Type declaredType(Class<?> machine, Object initial) {
        Map<Type, Type> arguments = new HashMap<>();
        for (Class<?> each = machine; each != null; each = each.getSuperclass()) {
            if (each.getGenericSuperclass() instanceof ParameterizedType parent) {
                Type[] variables = ((Class<?>) parent.getRawType()).getTypeParameters();
                Type[] actual = parent.getActualTypeArguments();
                for (int i = 0; i < actual.length; i++) {
                    arguments.put(variables[i], arguments.getOrDefault(actual[i], actual[i]));
                }
            }
        }
        Type variable = DeclaredStateMachine.class.getTypeParameters()[3];
        Type declared = arguments.getOrDefault(variable, variable);
        boolean isEvident = initial instanceof Record
                && Arrays.stream(initial.getClass().getInterfaces()).noneMatch(Class::isSealed);
        return declared instanceof TypeVariable && isEvident ? initial.getClass() : declared;
    }

    /**
     * The current state. Its collections are unmodifiable, so a result may contain them. {@link JsonCodec} cannot
     * encode a {@code PersistentMap}, however: copy the entries that a result needs into a {@code List} or {@code Map}.
     */
    protected S state() {
        return type.current();
    }

    /**
     * Replaces the state. While a node runs, call it only in {@code apply}, {@code sessionEnded} or {@code restore},
     * and on their thread. Any other call, as in a query, throws {@link IllegalStateException} and changes nothing.
     *
     * <p>{@link #state} then returns what a snapshot would restore. New lists, sets and maps are replaced by
     * unmodifiable copies. Unordered collections, such as a {@code HashMap}, are sorted. In a record, a collection or
     * optional that is null becomes empty.
     */
    protected void setState(S next) {
        type.setCurrent(type.freeze(next, type.current()));
    }

    @Override
    public Capture capture() {
        return new Captured<>(type, type.current(), SnapshotScope.current());
    }

    /**
     * Replaces the state with a snapshot. To rebuild derived fields, such as an index, override this method and call
     * {@code super.restore} first.
     */
    @Override
    public void restore(InputStream source) throws IOException {
        type.setCurrent(type.initial()); // so that the heap need not hold both states
        type.setCurrent(type.read(source, SnapshotScope.current()));
    }

    /** The state type of a {@code DeclaredStateMachine}; empty for any other state machine. */
    static Optional<Described> typeOf(TypedStateMachine<?, ?, ?> machine) {
        if (!(machine instanceof DeclaredStateMachine<?, ?, ?, ?> declared)) {
            return Optional.empty();
        }
        if (declared.type != null) {
            return Optional.of(declared.type);
        }
        // The field is null in a proxy, for which no constructor has run. Get the type from the target's capture.
        try (Capture capture = declared.capture()) {
            return capture instanceof Captured<?> own ? Optional.of(own.type()) : Optional.empty();
        }
    }
}
