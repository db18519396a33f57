package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.TimerSource;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.ProtectionDomain;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds a dependence on the order of a {@code HashMap} or {@code HashSet}. That order depends on the table's former
 * size and on the order of insertion, and a restore changes both. The few keys of a test rarely show that, so this
 * class replaces the collections in a state machine's fields by linked copies.
 *
 * <p>One machine gets copies in the same order, and another in reverse. Both are compared with each other instead of
 * with the original, because a view of a replaced collection goes stale, which is no fault of the state machine.
 */
final class HashOrder {
    private static final Guarantee ANY_ORDER = new Guarantee("nothing depends on the order of a HashMap or HashSet, "
            + "which differs after a restore. Use a TreeMap or TreeSet, or sort the entries");
    private static final Set<ProtectionDomain> RAFTKIT =
            Set.copyOf(List.of(StateMachine.class.getProtectionDomain(), HashOrder.class.getProtectionDomain()));
    private static final int REPLACEMENTS = 50;

    private final boolean reverses;
    private final Set<Object> copies = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The jars or directories of the state machines. Objects of other libraries stay as they are. */
    private final Set<ProtectionDomain> application = new HashSet<>();

    private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>();
    private final Queue<Object> open = new ArrayDeque<>();

    private HashOrder(boolean reverses) {
        this.reverses = reverses;
    }

    static void check(CommandLog log, Supplier<StateMachine> machines, Consumer<String> gaps) {
        HashOrder forward = new HashOrder(false);
        List<Bytes> expected;
        try {
            expected = forward.outcomes(log, machines.get());
        } catch (AssertionError | RuntimeException e) {
            gaps.accept("the order of its hash maps: it fails when they are replaced by copies");
            return;
        }
        if (!forward.copies.isEmpty()) {
            ANY_ORDER.checkEqual(
                    log + ", with reversed hash maps and sets: result or answer",
                    expected,
                    new HashOrder(true).outcomes(log, machines.get()));
        }
    }

    private List<Bytes> outcomes(CommandLog log, StateMachine machine) {
        StateMachineUnderTest tested = new StateMachineUnderTest(machine);
        List<Bytes> outcomes = new ArrayList<>();
        for (CommandLog part : log.parts(REPLACEMENTS)) {
            visited.clear();
            visit(machine);
            while (!open.isEmpty()) {
                visitParts(open.remove());
            }
            outcomes.addAll(tested.ask(part.queries()));
            outcomes.addAll(tested.apply(part.entries()));
        }
        outcomes.addAll(tested.ask(log.queries()));
        return outcomes;
    }

    /** Returns the replacement of an object, or the object itself, and schedules its parts once. */
    private @Nullable Object visit(@Nullable Object value) {
        return value == null ? null : visited.computeIfAbsent(value, this::enter);
    }

    private Object enter(Object value) {
        Object next = value;
        if (value.getClass() == HashMap.class || value.getClass() == HashSet.class || copies.contains(value)) {
            if (value instanceof Map<?, ?> map) {
                LinkedHashMap<?, ?> linked = new LinkedHashMap<>(map);
                next = reverses ? new LinkedHashMap<>(linked.reversed()) : linked;
            } else {
                LinkedHashSet<?> set = new LinkedHashSet<>((Set<?>) value);
                next = reverses ? new LinkedHashSet<>(set.reversed()) : set;
            }
            copies.add(next);
        }
        open.add(next);
        return next;
    }

    private void visitParts(Object value) {
        if (value instanceof StateMachine wrapper) {
            wrapper.wrappedStateMachines().forEach(this::visit);
        }
        if (value instanceof TimerSource && !RAFTKIT.contains(value.getClass().getProtectionDomain())) {
            application.add(value.getClass().getProtectionDomain());
        }
        try {
            if (value.getClass().getModule().equals(Map.class.getModule())) {
                visitElements(value);
            }
            for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass()) {
                if (application.contains(type.getProtectionDomain())) {
                    visitFields(value, type);
                }
            }
        } catch (UnsupportedOperationException | IllegalAccessException immutable) {
            // Only a restore can reorder the hash maps inside this object.
        }
    }

    @SuppressWarnings("unchecked") // a value is replaced only by an instance of a subclass
    private void visitElements(Object value) {
        if (value instanceof Map<?, ?> map) {
            if (map.values().stream().anyMatch(this::isReplaced)) {
                ((Map<Object, @Nullable Object>) map).replaceAll((key, each) -> visit(each));
            }
        } else if (value instanceof Collection<?> elements
                && elements.stream().anyMatch(this::isReplaced)
                && elements instanceof List<?> list) {
            ((List<@Nullable Object>) list).replaceAll(this::visit);
        }
    }

    private boolean isReplaced(@Nullable Object value) {
        return copies.contains(visit(value));
    }

    private void visitFields(Object value, Class<?> type) throws IllegalAccessException {
        for (Field field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && field.trySetAccessible()) {
                Object part = field.get(value);
                if (isReplaced(part) && !type.isRecord()) {
                    field.set(value, visit(part));
                }
            }
        }
    }
}
