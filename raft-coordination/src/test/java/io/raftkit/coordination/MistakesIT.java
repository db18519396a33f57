package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.fixtures.Echo;
import io.raftkit.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What users are told who are new to this. */
@Tag("full")
@Tag("runbooks")
class MistakesIT {
    /** They should have passed {@code node.machine("coordination")}. */
    @Test
    void lockOfAnotherStateMachineIsRefused() {
        try (TestCluster<Echo> cluster = TestCluster.start(1, Echo::new);
                Coordination coordination = Coordination.on(cluster.leader())) {
            assertThatThrownBy(() -> coordination.lock("a").acquireAsync().get(1, TimeUnit.MINUTES))
                    .hasCauseInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("node.machine(name)");
        }
    }

    @Test
    void failuresOfBlockingCallsShowTheCaller() {
        try (TestCluster<Echo> cluster = TestCluster.start(1, Echo::new);
                Coordination coordination = Coordination.on(cluster.leader())) {
            FencedLock lock = coordination.lock("a");
            for (ThrowingCallable call : List.<ThrowingCallable>of(
                    lock::acquire, lock::tryAcquire, lock.asLock()::lock, () -> lock.acquire(Duration.ofMinutes(1)))) {
                assertThatThrownBy(call)
                        .isInstanceOf(InvalidRequestException.class)
                        .hasStackTraceContaining("failuresOfBlockingCallsShowTheCaller");
            }
        }
    }

    @Test
    void timeoutNamesTheLock() throws InterruptedException {
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                Coordination coordination = Coordination.on(cluster.leader());
                Held held = coordination.lock("a").acquire()) {
            assertThatThrownBy(() -> coordination.lock("a").acquire(Duration.ofMillis(10)))
                    .as("while %s is held", held.token())
                    .isInstanceOf(TimeoutException.class)
                    .hasMessageContaining("lock/a");
        }
    }
}
