package io.raftkit.testkit.simulation.cluster;

import io.raftkit.model.GroupId;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.files.CrashFileSystem;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.ObservedDurableStateMachine;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The files of a node's state machine, if it keeps its state on disk. */
final class StateDisk {
    private static final int MAX_CHANGES_IN_CRASH = 40;

    private final CrashFileSystem files = CrashFileSystem.create();
    private @Nullable StateMachine machine;
    private @Nullable ObservedDurableStateMachine observed;

    /** Creates the state machine of the next process. */
    StateMachine open(SystemUnderTest system, NodeView view, Observer observer) {
        StateMachine opened = system.newMachine(GroupId.DEFAULT, view.id(), files.directory("state"));
        machine = opened;
        Extension extension = system.extension();
        if (opened instanceof DurableStateMachine durable) {
            observed = new ObservedDurableStateMachine(durable, view, observer, extension::commonPart);
            return observed;
        }
        return extension.outermost(new ObservedStateMachine(opened, view, observer, extension::commonPart));
    }

    /** Closes the state machine, if it is closeable, when its process ends. */
    void close() {
        observed = null;
        if (machine instanceof AutoCloseable closeable) {
            machine = null;
            try {
                closeable.close();
            } catch (Exception e) {
                throw new IllegalStateException("the state cannot be closed", e);
            }
        }
    }

    /** Simulates a power failure for a durable state machine, often while it commits its state to disk. */
    void crash(RandomGenerator random) {
        ObservedDurableStateMachine crashed = observed;
        if (crashed == null) {
            return;
        }
        files.powerOffAfter(random.nextInt(MAX_CHANGES_IN_CRASH));
        crashed.finishQuietly();
        files.powerOff();
        try {
            close(); // releases the locks of the process
        } catch (RuntimeException expected) {
            observed = null;
        }
        files.crash(random);
    }
}
