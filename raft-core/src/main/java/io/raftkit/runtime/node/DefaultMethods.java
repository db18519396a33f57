package io.raftkit.runtime.node;

import java.lang.reflect.Method;
import java.util.stream.Stream;

/** Tells which optional methods an object of the application implements. */
public final class DefaultMethods {
    private DefaultMethods() {}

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
}
