package io.raftkit.testkit.simulation.run;

import io.raftkit.model.Bytes;
import io.raftkit.testkit.history.Call;
import io.raftkit.testkit.history.Checker;
import io.raftkit.testkit.history.CommitOrder;
import io.raftkit.testkit.history.History;
import io.raftkit.testkit.history.Model;
import io.raftkit.testkit.history.Operation;
import io.raftkit.testkit.history.Operation.Outcome;
import io.raftkit.testkit.history.Verdict;
import io.raftkit.testkit.history.Vocabulary;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.AppliedCommand;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests and answers of all clients as a history for the linearizability checker. The node that received
 * a request stands for the client.
 */
public final class ClientHistory implements Observer {
    private static final long NEVER = Operation.NEVER;

    /** The base for the operation numbers of timer commands; higher than the number of any client request. */
    private static final long FIRST_TIMER = 1_000_000_000;

    private record OpenRequest(ClientRequest request, Call call, long at) {
        Operation ended(Outcome outcome, @Nullable Object output, long returned) {
            return new Operation(request.number(), request.node().toString(), call, outcome, output, at, returned);
        }
    }

    private final Vocabulary vocabulary;
    private final VirtualTime time;
    private final Map<Long, OpenRequest> open = new HashMap<>();
    private final List<Operation> done = new ArrayList<>();
    private final Map<Long, Long> indices = new HashMap<>();

    /** The first exception that {@link Vocabulary#answer} has thrown. */
    private @Nullable RuntimeException unreadable;

    /** Takes the times of calls and answers from {@code time}. */
    public ClientHistory(Vocabulary vocabulary, VirtualTime time) {
        this.vocabulary = vocabulary;
        this.time = time;
    }

    /**
     * Returns all requests so far; open ones have an unknown outcome.
     *
     * @throws IllegalStateException if {@link Vocabulary#answer} has thrown an exception
     */
    public History history() {
        if (unreadable != null) {
            throw new IllegalStateException("Vocabulary.answer has thrown " + unreadable, unreadable);
        }
        List<Operation> all = new ArrayList<>(done);
        open.values().forEach(started -> all.add(started.ended(Outcome.UNKNOWN, null, NEVER)));
        return History.of(all);
    }

    /** Returns the log order of the requests that any node has applied. */
    private CommitOrder log() {
        return CommitOrder.of(indices);
    }

    /**
     * Checks the history in the order of the log: a {@link BurstClient} sends too many concurrent commands to search
     * all possible orders.
     */
    public Verdict check(Model<?> model) {
        return Checker.linearizable(model).following(log()).check(history());
    }

    /** Records the start of a request. Ignores reads that need not be linearizable. */
    @Override
    public void invoked(ClientRequest request) {
        if (!request.isLinearizable()) {
            return;
        }
        Call call = request.isWrite() ? vocabulary.command(request.request()) : vocabulary.query(request.request());
        open.put(request.number(), new OpenRequest(request, call, time.now()));
    }

    @Override
    public void applied(NodeView node, AppliedCommand applied) {
        long index = applied.context().index();
        if (applied.request() != AppliedCommand.TIMER) {
            indices.put(applied.request(), index);
        } else if (indices.put(FIRST_TIMER + index, index) == null) {
            // A timer's command counts as invoked when a node first applies it: no client has seen its effect before.
            Call call = vocabulary.command(ObservedStateMachine.content(applied.command()));
            done.add(new Operation(FIRST_TIMER + index, "timer", call, Outcome.UNKNOWN, null, time.now(), NEVER));
        }
    }

    @Override
    public void completed(ClientRequest request) {
        if (!request.isLinearizable()) {
            return;
        }
        OpenRequest started = Objects.requireNonNull(open.remove(request.number()), "completed without a call");
        done.add(
                switch (request.outcome()) {
                    case OK -> started.ended(Outcome.OK, answer(started.call, request.result()), time.now());
                    case DEFINITELY_NOT -> started.ended(Outcome.FAILED, null, time.now());
                    default ->
                        request.isWrite()
                                ? started.ended(Outcome.UNKNOWN, null, NEVER)
                                : started.ended(Outcome.FAILED, null, time.now());
                });
    }

    /**
     * Translates a result. Saves an exception for {@link #history} to throw, because this runs in the callback of a
     * future, which would swallow it.
     */
    private @Nullable Object answer(Call call, Bytes result) {
        try {
            return vocabulary.answer(call, result);
        } catch (RuntimeException e) {
            unreadable = unreadable == null ? e : unreadable;
            return null;
        }
    }
}
