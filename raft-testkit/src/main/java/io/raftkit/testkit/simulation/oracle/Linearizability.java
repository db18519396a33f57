package io.raftkit.testkit.simulation.oracle;

import io.raftkit.error.ResultLostException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.testkit.simulation.observation.AppliedCommand;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Every request takes effect at one moment between its call and its answer, and no acknowledged write is lost.
 *
 * <p>The {@linkplain io.raftkit.testkit.simulation.observation.ObservedStateMachine wrapper of the state machine}
 * numbers all commands, so the check needs no search. An answer must come from a state with more commands than every
 * answer that was complete before the call (for a linearizable read: at least as many). A successful command must have
 * been applied as the n-th command, where n is the number in its answer. A refused command must never be applied.
 */
final class Linearizability implements Observer {
    private final Map<Long, Long> positions = new HashMap<>();
    private final Map<Long, Long> floors = new HashMap<>();
    private final Map<Long, ClientRequest> refused = new HashMap<>();
    private long floor;

    @Override
    public void invoked(ClientRequest request) {
        floors.put(request.number(), floor);
    }

    @Override
    public void applied(NodeView node, AppliedCommand applied) {
        long request = applied.request();
        if (request == AppliedCommand.TIMER) {
            return;
        }
        Long known = positions.putIfAbsent(request, applied.position());
        if (known != null && known != applied.position()) {
            throw new Violation(
                    "Exactly Once",
                    "write " + request + " was applied twice, as command " + known + " and as command "
                            + applied.position());
        }
        ClientRequest unwanted = refused.get(request);
        if (unwanted != null) {
            throw new Violation(
                    "No Effect When Refused",
                    unwanted + " was refused, but applied at index "
                            + applied.context().index());
        }
    }

    @Override
    public void completed(ClientRequest request) {
        switch (request.outcome()) {
            case OK -> answered(request);
            case DEFINITELY_NOT -> refused(request);
            default -> undecided(request);
        }
    }

    /**
     * Handles a request with an unknown outcome. If its session has expired, the command may have been applied before,
     * but must not be applied later. If only its result was lost or too long, it must have been applied.
     */
    private void undecided(ClientRequest request) {
        floors.remove(request.number());
        if (request.failure() instanceof SessionExpiredException && !positions.containsKey(request.number())) {
            refused.put(request.number(), request);
        } else if ((request.failure() instanceof ResultTooLongException
                        || request.failure() instanceof ResultLostException)
                && !positions.containsKey(request.number())) {
            throw new Violation("No Acknowledged Write Lost", request + " was said to be applied, but was not");
        }
    }

    private void answered(ClientRequest request) {
        long before = Objects.requireNonNull(floors.remove(request.number()), "completed without a call");
        long position = request.position();
        long least = request.isLinearizable() ? before + (request.isWrite() ? 1 : 0) : 0;
        if (position < least) {
            throw new Violation(
                    "Linearizability",
                    request + " returned a state with " + position + " commands, but " + before
                            + " were acknowledged before its call");
        }
        Long applied = positions.get(request.number());
        if (request.isWrite() && (applied == null || applied != position)) {
            throw new Violation(
                    "No Acknowledged Write Lost",
                    request + " was acknowledged as command " + position + ", but was applied as " + applied);
        }
        floor = Math.max(floor, position);
    }

    private void refused(ClientRequest request) {
        floors.remove(request.number());
        if (request.isWrite()) {
            refused.put(request.number(), request);
            if (positions.containsKey(request.number())) {
                throw new Violation("No Effect When Refused", request + " was applied before the refusal");
            }
        }
    }
}
