package io.raftkit.runtime.node;

import io.raftkit.spi.StateMachine;
import io.raftkit.spi.TimerSource;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells which optional methods an object of the application implements. */
public final class OptionalMethods {
    private OptionalMethods() {}

    /** Whether {@code target} has left the method with this name to the interface of RaftKit that declares it. */
    public static boolean isInherited(Object target, String name) {
        try {
            return Stream.of(target.getClass().getMethods())
                    .anyMatch(method -> method.getName().equals(name) && isOwnDefault(method));
        } catch (NoClassDefFoundError e) {
            return false; // a signature names an optional library that is absent
        }
    }

    private static boolean isOwnDefault(Method method) {
        return method.isDefault() && method.getDeclaringClass().getPackageName().startsWith("io.raftkit.");
    }

    /** The state machines, typed or not, to which a layer may have to pass a method on. */
    public static List<?> wrappedBy(Object layer) {
        List<?> declared = layer instanceof StateMachine machine ? machine.wrappedStateMachines() : List.of();
        return declared.isEmpty() ? fieldsOf(layer) : declared;
    }

    /** A typed wrapper, or one that is older than {@code wrappedStateMachines}, does not name what it wraps. */
    private static List<Object> fieldsOf(Object layer) {
        List<Object> values = new ArrayList<>();
        try {
            for (Class<?> type = layer.getClass(); type != null; type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if (TimerSource.class.isAssignableFrom(field.getType())
                            && !Modifier.isStatic(field.getModifiers())
                            && field.trySetAccessible()) {
                        Optional.ofNullable(field.get(layer)).ifPresent(values::add);
                    }
                }
            }
        } catch (IllegalAccessException | NoClassDefFoundError e) {
            // A field may have the type of an optional library that is absent. That must not fail the start.
        }
        return values;
    }
}
