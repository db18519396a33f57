package io.raftkit.spi;

import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A state machine, typed or not, which may wrap other state machines. */
public interface StateMachineLayer {
    /**
     * The state machines, typed or not, to which this one delegates. A node finds their schemas, names, risks and files
     * through this list, and refuses to start with an object that another node uses. May be called on any thread.
     *
     * <p>A class that holds a state machine in a field must override this method, or extend {@link
     * ForwardingStateMachine}. Return an empty list if the field serves another purpose, such as a reference to a
     * sibling. The declared type of the field decides: a state machine, or an array, {@code Iterable}, {@code Map},
     * {@code Optional}, {@code Supplier} or {@code AtomicReference} of them. A captured variable and an enclosing
     * instance are fields too.
     *
     * <p>A wrapper must override each optional method that a state machine in this list overrides. A node refuses to
     * start without {@code nextTimer} or {@code sessionEnded}, and reports a {@code SETUP} risk for any other method.
     * To omit a method on purpose, override it with one that does nothing.
     *
     * @throws IllegalArgumentException by default, if the class has such a field
     */
    default List<?> wrappedStateMachines() {
        // Checked here and not by the caller, because only the callee knows the class behind a proxy.
        for (Class<?> type = getClass(); type != null; type = type.getSuperclass()) {
            Optional<Field> field = fieldWithStateMachine(type);
            if (field.isPresent()) {
                throw new IllegalArgumentException(getClass().getName() + " holds a state machine in the field "
                        + field.get().getName()
                        + ": override wrappedStateMachines() to return the state machines that it"
                        + " wraps, which may be none"
                        + (this instanceof StateMachine ? ", or extend ForwardingStateMachine" : "")
                        + ". In an existing cluster, guard a new call of sessionEnded by an application version");
            }
        }
        return List.of();
    }

    private static Optional<Field> fieldWithStateMachine(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()) && holds(field.getGenericType()))
                    .findFirst();
        } catch (NoClassDefFoundError | TypeNotPresentException _) {
            return Optional.empty(); // a field has the type of an optional library that is absent
        }
    }

    private static boolean holds(Type type) {
        return switch (type) {
            case Class<?> raw ->
                raw.isArray() ? holds(raw.componentType()) : StateMachineLayer.class.isAssignableFrom(raw);
            case GenericArrayType array -> holds(array.getGenericComponentType());
            case WildcardType wildcard -> holds(wildcard.getUpperBounds()[0]);
            // The arguments of a bound may name the variable again.
            case TypeVariable<?> variable ->
                Stream.of(variable.getBounds())
                        .anyMatch(bound -> holds(bound instanceof ParameterizedType each ? each.getRawType() : bound));
            case ParameterizedType generic ->
                holds(generic.getRawType())
                        || (isContainer((Class<?>) generic.getRawType())
                                && Stream.of(generic.getActualTypeArguments()).anyMatch(StateMachineLayer::holds));
            default -> false;
        };
    }

    private static boolean isContainer(Class<?> type) {
        return Stream.of(Iterable.class, Map.class, Optional.class, Supplier.class, AtomicReference.class)
                .anyMatch(container -> container.isAssignableFrom(type));
    }
}
