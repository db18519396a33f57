package io.raftkit.testkit.contract;

import io.raftkit.runtime.TypedCommand;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;

/**
 * Names the kinds of typed commands. A kind is an enum constant, a case of a protobuf message that has a single
 * {@code oneof}, or else a class.
 */
final class CommandKinds {
    private CommandKinds() {}

    /** The kind of a command. */
    static String of(TypedCommand command) {
        Object kind = caseOf(command.value());
        return kind instanceof Enum<?> constant ? name(constant) : name(kind.getClass());
    }

    /** The kinds that the receiver of a command declares, as far as its command type lists them. */
    static Stream<String> declaredBeside(TypedCommand command) {
        if (caseOf(command.value()) instanceof Enum<?> constant && !(command.value() instanceof Enum)) {
            return in(constant.getDeclaringClass()).filter(kind -> !kind.endsWith("_NOT_SET"));
        }
        List<Method> applying = Stream.of(command.receiver().getClass().getMethods())
                .filter(method -> method.getName().equals("apply") && !method.isBridge())
                .filter(method -> method.getParameterCount() == 2
                        && method.getParameterTypes()[0] == ApplyContext.class
                        && method.getParameterTypes()[1].isInstance(command.value()))
                .toList();
        return applying.size() == 1 ? in(applying.getFirst().getParameterTypes()[1]) : Stream.empty();
    }

    private static Stream<String> in(Class<?> type) {
        if (type.isEnum()) {
            return Stream.of(type.getEnumConstants()).map(constant -> name((Enum<?>) constant));
        } else if (type.isSealed()) {
            return Stream.of(type.getPermittedSubclasses()).flatMap(CommandKinds::in);
        }
        boolean isOneKind =
                Modifier.isFinal(type.getModifiers()) && oneofsOf(type).size() != 1;
        return isOneKind ? Stream.of(name(type)) : Stream.empty();
    }

    /** The constant that tells which case of its {@code oneof} a message has; otherwise the command itself. */
    private static Object caseOf(Object command) {
        List<Method> oneofs = oneofsOf(command.getClass());
        try {
            return oneofs.size() == 1 ? oneofs.getFirst().invoke(command) : command;
        } catch (ReflectiveOperationException e) {
            return command; // a module does not export the message's package
        }
    }

    private static List<Method> oneofsOf(Class<?> type) {
        Class<?> parent = type.getSuperclass();
        if (parent == null || !parent.getName().startsWith("com.google.protobuf.")) {
            return List.of();
        }
        return Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() == 0
                        && Stream.of(method.getReturnType().getInterfaces())
                                .anyMatch(each -> each.getSimpleName().equals("InternalOneOfEnum")))
                .toList();
    }

    private static String name(Enum<?> constant) {
        return name(constant.getDeclaringClass()) + "." + constant.name();
    }

    private static String name(Class<?> type) {
        return type.getName().replace('$', '.');
    }
}
