package io.raftkit.testkit.simulation.host;

import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.UserHostDisk;
import io.raftkit.testkit.simulation.run.HistoryExpectation;
import org.jspecify.annotations.Nullable;

/**
 * The user's code in a run of hosts.
 *
 * @param application the state machine of all groups, and the requests to it
 * @param isOnDisk whether the state machine is a {@link io.raftkit.spi.DurableStateMachine}, which needs a directory
 * @param log the shared log; null for the simulated one
 * @param expectation the model against which each group's client history is checked; null for no check
 */
public record HostsUnderTest(
        SystemUnderTest application,
        boolean isOnDisk,
        UserHostDisk.@Nullable Store log,
        @Nullable HistoryExpectation expectation) {}
