package io.raftkit.testkit.contract;

import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateRows;
import io.raftkit.spi.Transport;
import io.raftkit.spi.Verifiable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the optional methods that a wrapper of an adapter drops, that is, fails to delegate. Such a wrapper compiles,
 * but the node then gets the default of the interface instead of the wrapped adapter's method: no lock, for example, or
 * a wrong answer to {@code isDurable()}.
 *
 * <p>The contracts name dropped methods at the end of a run. They do not fail, because a wrapper may be older than a
 * method, or drop it on purpose. To fail, add a test:
 *
 * <pre>{@code
 * Wrappers.checkDropsNothing(new MeteredSnapshots(FileSnapshotStore.open(directory)));
 * }</pre>
 */
public final class Wrappers {
    private static final Guarantee FORWARDS =
            new Guarantee("a wrapper implements the optional methods that the adapter in it implements");

    private static final List<Class<?>> PORTS = List.of(
            LogStore.class,
            BlockingLog.class,
            SharedLog.class,
            SnapshotStore.class,
            Transport.class,
            StateMachine.class,
            DurableStateMachine.class);

    private static final List<Class<?>> OPTIONAL_INTERFACES =
            List.of(CheckpointStore.class, RiskSource.class, StateRows.class, Verifiable.class);

    private record Wrapping(Object outer, Object inner, Class<?> port) {
        Stream<String> dropped() {
            Stream<String> defaults = Stream.of(port.getDeclaredMethods())
                    .filter(method -> method.isDefault() && overrides(inner, method) && !overrides(outer, method))
                    .map(Method::getName);
            // Optional interfaces need no delegation here: a node finds them through wrappedStateMachines().
            if (outer instanceof StateMachine machine
                    && !machine.wrappedStateMachines().isEmpty()) {
                return defaults;
            }
            Stream<String> ofInterfaces = OPTIONAL_INTERFACES.stream()
                    .filter(type -> offers(inner, type) && !type.isInstance(outer))
                    .flatMap(type -> Stream.of(type.getMethods()))
                    .filter(method -> Modifier.isAbstract(method.getModifiers()))
                    .map(Method::getName);
            return Stream.concat(defaults, ofInterfaces);
        }
    }

    private Wrappers() {}

    /**
     * Checks a store, transport or state machine that has another one in a field, and the wrappers inside it.
     *
     * @param except the names of methods that are dropped on purpose
     * @throws AssertionError if the inner adapter implements a default method, or an optional interface such as {@link
     *     RiskSource}, and the outer one does not
     * @throws IllegalArgumentException if no accessible field holds a wrapped adapter
     */
    public static void checkDropsNothing(Object wrapper, String... except) {
        if (wrappingsIn(wrapper).isEmpty()) {
            throw new IllegalArgumentException("found no wrapped adapter in the fields of "
                    + wrapper.getClass().getName() + ": on the module path, open its package to io.raftkit.testkit");
        }
        List<String> dropped = droppedIn(wrapper, except);
        FORWARDS.check(dropped.isEmpty(), "The node never calls " + String.join("; ", dropped));
    }

    /** Describes each wrapper in {@code adapter} that drops methods. */
    static List<String> droppedIn(Object adapter, String... except) {
        List<String> findings = new ArrayList<>();
        for (Wrapping each : wrappingsIn(adapter)) {
            List<String> names = each.dropped()
                    .filter(name -> !List.of(except).contains(name))
                    .sorted()
                    .toList();
            if (!names.isEmpty()) {
                findings.add(String.join("(), ", names) + "() of "
                        + each.inner().getClass().getName() + ", which the wrapper "
                        + each.outer().getClass().getName() + " does not pass on");
            }
        }
        return findings;
    }

    private static List<Wrapping> wrappingsIn(Object adapter) {
        List<Wrapping> found = new ArrayList<>();
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.add(adapter);
        Deque<Object> left = new ArrayDeque<>(seen);
        while (!left.isEmpty()) {
            Object outer = left.remove();
            for (Object inner : fieldsOf(outer)) {
                // A BlockingLogStore keeps its BlockingLog in a field of one of its fields.
                boolean mayWrap = outer instanceof BlockingLogStore
                        || portsOf(inner).findAny().isPresent();
                if (mayWrap && seen.add(inner)) {
                    left.add(inner);
                    portsOf(inner)
                            .filter(port -> port.isInstance(outer) && !isOfTheContracts(outer))
                            .forEach(port -> found.add(new Wrapping(outer, inner, port)));
                }
            }
        }
        return found;
    }

    /**
     * Whether an adapter offers an optional interface. A {@link BlockingLogStore} counts as {@link Verifiable} only if
     * its log is.
     */
    private static boolean offers(Object adapter, Class<?> type) {
        return (type == Verifiable.class && adapter instanceof BlockingLogStore)
                ? blockingLogOf(adapter).filter(type::isInstance).isPresent()
                : type.isInstance(adapter);
    }

    /** The log in a {@link BlockingLogStore}; empty for another store, or if its fields are not accessible. */
    static Optional<BlockingLog> blockingLogOf(Object store) {
        return Stream.of(store)
                .filter(BlockingLogStore.class::isInstance)
                .flatMap(outer -> fieldsOf(outer).stream())
                .flatMap(part -> fieldsOf(part).stream())
                .filter(BlockingLog.class::isInstance)
                .map(BlockingLog.class::cast)
                .findFirst();
    }

    private static boolean isOfTheContracts(Object wrapper) {
        return wrapper instanceof ReplicaBesideNeighbour || wrapper instanceof CommittingStateMachine;
    }

    private static Stream<Class<?>> portsOf(Object part) {
        return PORTS.stream().filter(port -> port.isInstance(part));
    }

    private static List<Object> fieldsOf(Object owner) {
        List<Object> values = new ArrayList<>();
        try {
            for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                        Optional.ofNullable(field.get(owner)).ifPresent(values::add);
                    }
                }
            }
        } catch (IllegalAccessException | NoClassDefFoundError e) {
            // A field may have the type of an optional library that is absent. That must not fail a contract.
        }
        return values;
    }

    private static boolean overrides(Object adapter, Method method) {
        return !List.of(adapter.getClass().getMethods()).contains(method);
    }
}
