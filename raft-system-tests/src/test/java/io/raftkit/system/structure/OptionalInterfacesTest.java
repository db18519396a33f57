package io.raftkit.system.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import io.raftkit.testkit.contract.Wrappers;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new interface of {@code spi} counts as an optional part of an adapter, unless it is listed here. */
@Tag("check") // runs in that stage
@Tag("full")
class OptionalInterfacesTest {
    private static final Set<String> NOT_OPTIONAL = Set.of(
            "Admission",
            "BlockingLog",
            "CompleteCapture", // a mark without methods, which a node finds behind wrappers
            "DiskListener",
            "DurableStateMachine",
            "EventLoop",
            "EventLoops",
            "LogStore",
            "NodeListener",
            "NodeObserver",
            "QueryCapture",
            "SessionLink",
            "SharedLog",
            "SharedLogProvider",
            "SnapshotPolicy",
            "SnapshotStore",
            "SnapshotStoreProvider",
            "StateMachine",
            "StateMachineLayer", // each state machine is one
            "TimerSource",
            "Transport",
            "Verifier");

    @Test
    void wrappersAndContractsKnowEveryOptionalInterface() {
        List<JavaClass> optional = ArchitectureTest.OURS.that(Layer.SPI.within()).stream()
                .filter(type -> type.isInterface() && type.isTopLevelClass())
                .filter(type -> !NOT_OPTIONAL.contains(type.getSimpleName()))
                .toList();

        assertThat(optional).extracting(JavaClass::getSimpleName).contains("CheckpointStore");
        for (JavaClass type : optional) {
            List<String> users = type.getDirectDependenciesToSelf().stream()
                    .map(Dependency::getOriginClass)
                    .filter(user -> user.getPackageName().equals(Wrappers.class.getPackageName()))
                    .filter(user -> !user.isAssignableTo(type.getName()))
                    .map(JavaClass::getName)
                    .toList();
            assertThat(users)
                    .as("Add %s to Wrappers, and test it in a contract or name it in RunnerCheck", type.getName())
                    .contains(Wrappers.class.getName())
                    .anyMatch(user -> !user.startsWith(Wrappers.class.getName()));
        }
    }
}
