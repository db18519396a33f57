package io.raftkit.testkit.simulation.cluster;

import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Causes;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.Hashing;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.observation.Trace;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Numbers the requests to one Raft group, and reports them and their outcomes to its observers. */
public final class ClientCalls {
    private final Observers observers;
    private final Trace trace;
    private final Counters counters;
    private final List<Bytes> results = new ArrayList<>();
    private long requests;

    /** Creates an instance that counts the outcomes of requests in {@code counters}. */
    public ClientCalls(Observers observers, Trace trace, Counters counters) {
        this.observers = observers;
        this.trace = trace;
        this.counters = counters;
    }

    /** Returns the number for the next request. */
    public long nextNumber() {
        return ++requests;
    }

    /** The results of the commands that have succeeded, in the order of their answers. */
    List<Bytes> results() {
        return Collections.unmodifiableList(results);
    }

    /**
     * Sends a request, and reports its outcome.
     *
     * @param open the unanswered requests of the process in which the client runs; {@code request} stays in this set
     *     until it is answered
     */
    public ClientRequest call(
            Set<ClientRequest> open,
            ClientRequest request,
            Supplier<CompletableFuture<Bytes>> submit,
            Consumer<ClientRequest> whenDone) {
        request.whenDone(whenDone);
        observers.invoked(request);
        open.add(request);
        var _ = submit.get().whenComplete((answer, error) -> {
            if (request.outcome() != ClientRequest.Outcome.PENDING) {
                return; // the node crashed first, so the client never receives this answer
            }
            open.remove(request);
            if (error == null && answer.length() < Long.BYTES) {
                observers.report(new Violation(
                        "No Acknowledged Write Lost", request + ": the answer does not come from the state machine"));
                request.fail(new IllegalStateException("the answer does not come from the state machine"), false);
            } else if (error == null) {
                request.succeed(ObservedStateMachine.number(answer), ObservedStateMachine.content(answer));
                if (request.isWrite()) {
                    results.add(request.result());
                }
            } else {
                Throwable cause = Causes.of(error);
                request.fail(cause, isDefinite(request, cause));
            }
            completed(request);
        });
        return request;
    }

    private boolean isDefinite(ClientRequest request, Throwable cause) {
        if (cause instanceof RaftException raft) {
            return raft.retry() == RaftException.Retry.SAFE;
        }
        observers.report(new Violation("No Unexpected Error", request + " failed with " + cause));
        return false;
    }

    /** Completes the open requests of a process with an unknown outcome. */
    public void abandon(Set<ClientRequest> open) {
        List<ClientRequest> unanswered = List.copyOf(open);
        open.clear();
        for (ClientRequest request : unanswered) {
            request.fail(new OutcomeUnknownException("no answer from " + request.node()), false);
            completed(request);
        }
    }

    private void completed(ClientRequest request) {
        trace.mix(Hashing.of(request.number(), request.position()));
        switch (request.outcome()) {
            case OK -> counters.acknowledged++;
            case DEFINITELY_NOT -> counters.refused++;
            default -> counters.unknown++;
        }
        observers.completed(request);
        request.done();
    }
}
