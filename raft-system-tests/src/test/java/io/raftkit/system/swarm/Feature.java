package io.raftkit.system.swarm;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.Risk;
import io.raftkit.spi.LogStore;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/** One feature of the product, or one kind of fault, with its actions and its invariant. */
abstract class Feature {
    final Swarm swarm;
    final Application application;
    final SplittableRandom random;

    Feature(Swarm swarm) {
        this.swarm = swarm;
        this.application = swarm.application;
        this.random = swarm.newRandom();
    }

    /** Sets up the application and schedules actions, before any machine starts. */
    void begin() {}

    /** Changes the settings of a standalone node that starts. */
    void configure(RaftNodeBuilder builder) {}

    /** Changes the settings of a group that starts on a host. */
    void configure(GroupBuilder builder) {}

    /** Wraps the log of a standalone node that starts. */
    LogStore log(Replica replica, LogStore log) {
        return log;
    }

    /** Whether this feature makes it right that a node has stopped or refused to start. */
    boolean explains(Replica replica, Throwable failure) {
        return false;
    }

    /** Whether this feature makes it right, or harmless, that a node reports such a risk. */
    boolean explains(Replica replica, Risk.Kind risk) {
        return false;
    }

    /** Checks the invariant at the end of the run, when all groups are healthy. May run the simulation. */
    void check() {}

    /** Runs an action at random times of the fault phase. */
    final void during(int times, Runnable action) {
        for (int i = 0; i < times; i++) {
            swarm.later(random.nextLong(swarm.faultNanos()), () -> {
                if (swarm.hasFaults()) {
                    action.run();
                }
            });
        }
    }

    /** Injects a fault at a random running member, so many times. Calm periods and the minimiser leave some out. */
    final void atMembers(int times, FaultKind kind, String what, BiConsumer<Replica, RaftNode> action) {
        during(
                times,
                () -> anyOf(swarm.world().groups())
                        .flatMap(group -> anyOf(swarm.members(group)))
                        .ifPresent(replica -> replica.node()
                                .ifPresent(node ->
                                        swarm.inject(kind, replica + " " + what, () -> action.accept(replica, node)))));
    }

    final <T> Optional<T> anyOf(List<T> choices) {
        return choices.isEmpty() ? Optional.empty() : Optional.of(choices.get(random.nextInt(choices.size())));
    }
}
