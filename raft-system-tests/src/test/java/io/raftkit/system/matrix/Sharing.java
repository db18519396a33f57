package io.raftkit.system.matrix;

import io.raftkit.RaftAccess;
import io.raftkit.StateMachines;
import io.raftkit.coordination.Coordination;
import io.raftkit.spi.StateMachine;
import java.util.Optional;

/** The dimension of what shares the log with the first state machine. */
enum Sharing {
    ALONE {
        @Override
        StateMachine combine(StateMachine first, Commands commands, int version) {
            return first;
        }

        @Override
        RaftAccess first(RaftAccess all) {
            return all;
        }

        @Override
        Optional<Workload> second(Cluster cluster) {
            return Optional.empty();
        }
    },
    NAMED {
        @Override
        StateMachine combine(StateMachine first, Commands commands, int version) {
            return StateMachines.of(FIRST, first).and(SECOND, commands.onHeap());
        }
    },

    /** The first release of the application has one state machine, and its clients know no names. */
    ADDED_LATER {
        @Override
        StateMachine combine(StateMachine first, Commands commands, int version) {
            return version < UPGRADED ? first : StateMachines.of(FIRST, first).and(SECOND, commands.onHeap(), UPGRADED);
        }

        @Override
        RaftAccess first(RaftAccess all) {
            return all;
        }

        @Override
        int firstVersion() {
            return 0;
        }
    },
    WITH_COORDINATION {
        @Override
        StateMachine combine(StateMachine first, Commands commands, int version) {
            return StateMachines.of(FIRST, first).and(SECOND, Coordination.stateMachine());
        }

        @Override
        Optional<Workload> second(Cluster cluster) {
            return Optional.of(new CoordinationWorkload(cluster, SECOND));
        }
    };

    /** The version of the application that has all state machines. */
    static final int UPGRADED = 1;

    private static final String FIRST = "first";
    private static final String SECOND = "second";

    /** The state machine of a node that runs this version of the application. */
    abstract StateMachine combine(StateMachine first, Commands commands, int version);

    /** The version of the application with which the cluster begins. */
    int firstVersion() {
        return UPGRADED;
    }

    /** How sessions and queries reach the first state machine. */
    RaftAccess first(RaftAccess all) {
        return all.machine(FIRST);
    }

    /** Uses the second state machine. */
    Optional<Workload> second(Cluster cluster) {
        return Optional.of(new LedgerWorkload(cluster, all -> all.machine(SECOND), true));
    }
}
