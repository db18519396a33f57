package io.raftkit.system.swarm;

import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;

/** A wrapper lets an unreadable command into the log. All members must skip it, and the advice must end their risk. */
final class UncheckedCommands extends Feature {
    private static final Bytes UNREADABLE = Bytes.utf8("no JSON");

    private boolean hasSent;

    UncheckedCommands(Swarm swarm) {
        super(swarm);
    }

    /** Whether this call of a state machine is the check that the wrapper leaves out. */
    static boolean skipsCheck(String method, Object[] arguments) {
        return method.equals("check")
                && ObservedStateMachine.content((Bytes) arguments[0]).equals(UNREADABLE);
    }

    @Override
    void begin() {
        atMembers(3, FaultKind.REQUEST, "gets an unreadable command", (replica, node) -> {
            hasSent = true;
            replica.group.propose(replica.id(), UNREADABLE, done -> {});
        });
    }

    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        if (risk == Risk.Kind.STATE_IN_DOUBT) {
            swarm.coverage.add(FeatureKind.UNCHECKED_COMMANDS);
        }
        return risk == Risk.Kind.STATE_IN_DOUBT && hasSent;
    }
}
