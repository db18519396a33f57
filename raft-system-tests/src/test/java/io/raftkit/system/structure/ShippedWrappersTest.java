package io.raftkit.system.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachineLayer;
import io.raftkit.spi.StateRows;
import io.raftkit.spi.TimerSource;
import io.raftkit.spi.Transport;
import io.raftkit.spi.Verifiable;
import io.raftkit.typed.TypedStateMachine;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Finds each shipped adapter that holds another one, and checks that it passes on everything that is optional. */
@Tag("check") // runs in that stage
@Tag("full")
class ShippedWrappersTest {
    private static final Map<Class<?>, List<Class<?>>> OPTIONAL_INTERFACES = Map.of(
            LogStore.class, List.of(RiskSource.class, Verifiable.class),
            BlockingLog.class, List.of(RiskSource.class, Verifiable.class),
            SharedLog.class, List.of(RiskSource.class),
            SnapshotStore.class, List.of(RiskSource.class, Verifiable.class),
            Transport.class, List.of(RiskSource.class),
            StateMachine.class, List.of(RiskSource.class, Verifiable.class, StateRows.class));

    /** The simpler interfaces that a wrapper turns into a port. */
    private static final Map<Class<?>, Class<?>> ADAPTED =
            Map.of(LogStore.class, BlockingLog.class, StateMachine.class, TypedStateMachine.class);

    private static final Set<String> EXCEPTIONS = Set.of(
            // Wraps only a MemoryLogStore, which has neither.
            "MemorySharedLog$View drops RiskSource",
            "MemorySharedLog$View drops Verifiable",
            // No node runs it.
            "CommittingStateMachine drops RiskSource",
            "CommittingStateMachine drops Verifiable",
            "CommittingStateMachine drops StateRows",
            // Simulated nodes do not verify logs and states, and simulated hosts show no risks of their log.
            "CheckedLogStore drops Verifiable",
            "UserLogStore drops Verifiable",
            "ObservedStateMachine drops Verifiable",
            "ObservedDurableStateMachine drops Verifiable",
            "StoredReplicas$1 drops RiskSource",
            "UserHostDisk$Log drops RiskSource");

    @Test
    void everyWrapperForwardsEveryOptionalInterface() {
        List<String> wrappers = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        for (JavaClass type : ArchitectureTest.OURS) {
            OPTIONAL_INTERFACES.forEach((port, optional) -> {
                if (type.isAssignableTo(port) && holds(type, port)) {
                    String name = type.getName().substring(type.getPackageName().length() + 1);
                    wrappers.add(name);
                    optional.stream()
                            .filter(each -> !forwards(type, each))
                            .forEach(each -> dropped.add(name + " drops " + each.getSimpleName()));
                }
            });
        }

        assertThat(wrappers).contains("BlockingLogStore", "MarkedLog", "ProtocolStateMachine", "StateMachines");

        assertThat(dropped).isSubsetOf(EXCEPTIONS);
    }

    /** A node reports a risk for an optional method that a wrapper leaves to its interface. */
    @Test
    void everyWrapperOfAStateMachineOverridesEveryOptionalMethod() {
        List<String> inherited = ArchitectureTest.OURS.stream()
                .filter(type -> type.isAssignableTo(StateMachine.class) && holds(type, StateMachine.class))
                .flatMap(type -> Stream.of(type.reflect().getMethods())
                        .filter(Method::isDefault)
                        .filter(method -> TimerSource.class.isAssignableFrom(method.getDeclaringClass())
                                || method.getDeclaringClass() == StateMachineLayer.class)
                        .map(method -> type.getSimpleName() + "." + method.getName()))
                .toList();

        assertThat(inherited)
                .containsExactlyInAnyOrder(
                        // No node runs it.
                        "CommittingStateMachine.wrappedStateMachines",
                        // It wraps only states on the heap, which lack these methods.
                        "StateInFile.commitInterval",
                        "StateInFile.isBacklogFull",
                        "StateInFile.sizeBytes");
    }

    private static boolean holds(JavaClass type, Class<?> port) {
        return Stream.concat(
                        type.getFields().stream().map(JavaField::getType),
                        type.getCodeUnits().stream().flatMap(each -> each.getParameterTypes().stream()))
                .flatMap(held -> held.getAllInvolvedRawTypes().stream())
                .filter(held -> !held.equals(type))
                .anyMatch(held -> held.isAssignableTo(port) || held.isAssignableTo(ADAPTED.getOrDefault(port, port)));
    }

    /** A node finds the optional interfaces of state machines by {@code wrappedStateMachines()}. */
    private static boolean forwards(JavaClass type, Class<?> optional) {
        return type.isAssignableTo(optional)
                || type.getClassHierarchy().stream()
                        .anyMatch(each ->
                                each.tryGetMethod("wrappedStateMachines").isPresent());
    }
}
