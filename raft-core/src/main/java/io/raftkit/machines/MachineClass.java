package io.raftkit.machines;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.TimerSource;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reflection behind {@link MachineStack}: which optional methods the class of a state machine implements. A
 * JDK proxy overrides them all. If reflection fails, a method is in neither {@code inherited} nor {@code overridden}.
 *
 * @param optional the names of the default methods in its state machine interfaces, typed or not
 * @param hasOwnApply whether the application, and not RaftKit, implements its {@code apply}
 */
record MachineClass(Set<String> optional, Set<String> inherited, Set<String> overridden, boolean hasOwnApply) {
    /** RaftKit's wrappers, which pass the same bytes to the inner {@code check} and {@code apply}. */
    private static final Pattern SHIPPED_WRAPPERS =
            Pattern.compile("io\\.raftkit\\.(StateMachines|spi\\.ForwardingStateMachine|testkit\\..*)");

    private static final Set<String> PACKAGES = Set.of("io.raftkit.spi", "io.raftkit.typed");

    private static final ClassValue<MachineClass> CACHE = new ClassValue<>() {
        @Override
        protected MachineClass computeValue(Class<?> type) {
            // A generated subclass, such as a Spring proxy, overrides every method, so inspect its superclass instead.
            Class<?> parent = type.getSuperclass();
            return analyze(parent != null && type.getName().contains("$$") ? parent : type);
        }
    };

    static MachineClass of(Object machine) {
        return CACHE.get(machine.getClass());
    }

    private static MachineClass analyze(Class<?> type) {
        Set<String> optional = defaultsAmong(supertypesOf(type)
                .filter(MachineClass::isMachineInterface)
                .flatMap(each -> Stream.of(each.getMethods())));
        try {
            Set<String> inherited = defaultsAmong(Stream.of(type.getMethods()));
            Set<String> overridden = new HashSet<>(optional);
            overridden.removeAll(inherited);
            Class<?>[] parameters = {StateMachine.ApplyContext.class, Bytes.class};
            boolean hasOwnApply = Stream.of(type.getMethods())
                    .filter(method ->
                            method.getName().equals("apply") && Arrays.equals(method.getParameterTypes(), parameters))
                    .map(method -> method.getDeclaringClass().getName())
                    .noneMatch(SHIPPED_WRAPPERS.asMatchPredicate());
            return new MachineClass(optional, inherited, overridden, hasOwnApply);
        } catch (NoClassDefFoundError e) { // a signature names an optional library that is absent
            return new MachineClass(optional, Set.of(), Set.of(), true);
        }
    }

    private static Stream<Class<?>> supertypesOf(Class<?> type) {
        List<Class<?>> parents = new ArrayList<>(List.of(type.getInterfaces()));
        Class<?> superclass = type.getSuperclass();
        if (superclass != null) {
            parents.add(superclass);
        }
        return Stream.concat(parents.stream(), parents.stream().flatMap(MachineClass::supertypesOf));
    }

    private static Set<String> defaultsAmong(Stream<Method> methods) {
        return methods.filter(method -> method.isDefault() && isMachineInterface(method.getDeclaringClass()))
                .filter(method -> !(method.getName().equals("checkProposal") && method.getParameterCount() == 0))
                .map(Method::getName)
                .collect(Collectors.toSet());
    }

    private static boolean isMachineInterface(Class<?> type) {
        return type.isInterface()
                && TimerSource.class.isAssignableFrom(type)
                && PACKAGES.contains(type.getPackageName());
    }

    /** The values of an object's accessible instance fields that hold objects. */
    static List<Object> fieldsOf(Object layer) {
        List<Object> values = new ArrayList<>();
        try {
            for (Class<?> type = layer.getClass(); type != null; type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if (!field.getType().isPrimitive()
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
