package io.raftkit.testkit.simulation.oracle;

import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Non-linearizable reads return a state that is at least as recent as the client requested. */
final class WeakReads implements Observer {
    private final CommittedLog committedLog;
    private final double drift;
    private final LongSupplier now;
    private final Map<Long, Long> floors = new HashMap<>();

    /** By virtual time, the highest number of commands in any state that had answered a request until then. */
    private final TreeMap<Long, Long> acknowledged = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    /**
     * Creates the oracle.
     *
     * @param drift the largest relative error of a clock
     * @param now the virtual time in nanoseconds
     */
    WeakReads(CommittedLog committedLog, double drift, LongSupplier now) {
        this.committedLog = committedLog;
        this.drift = drift;
        this.now = now;
    }

    @Override
    public void invoked(ClientRequest request) {
        if (!request.isLinearizable()) {
            floors.put(request.number(), floor(request.level()));
        }
    }

    private long floor(ReadLevel level) {
        double age = level.staleNanos() / (1 - drift);
        long before = age >= now.getAsLong() ? Long.MIN_VALUE : now.getAsLong() - (long) age - 1;
        return Math.max(
                committedLog.commandsUpTo(level.index()),
                acknowledged.floorEntry(before).getValue());
    }

    @Override
    public void completed(ClientRequest request) {
        Long floor = floors.remove(request.number());
        if (request.outcome() != ClientRequest.Outcome.OK) {
            return;
        }
        if (floor != null && request.position() < floor) {
            throw new Violation(
                    "Read Levels",
                    request + " with the consistency '" + request.level().consistency() + "' returned a state with "
                            + request.position() + " commands, but needs " + floor);
        }
        if (request.position() > acknowledged.lastEntry().getValue()) {
            acknowledged.put(now.getAsLong(), request.position());
        }
    }
}
