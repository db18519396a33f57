package io.raftkit.runtime.version;

import io.raftkit.error.StateMachineException;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.DescribedState;
import io.raftkit.shapes.SnapshotScope;
import java.util.List;
import java.util.function.Supplier;

/**
 * Fails the entry that makes a declared state use a field or value that is not active yet (ADR 0056). It runs after
 * {@code apply}, so the application cannot catch the failure.
 *
 * @param states the states whose schemas differ from the ones in the scope
 */
public record AdditionCheck(List<DescribedState> states, SnapshotScope scope) {
    /**
     * Runs {@code apply}, and returns its result.
     *
     * @throws StateMachineException if the entry has made a state use a field or value that is not active yet
     */
    public Bytes around(Supplier<Bytes> apply) {
        List<Object> before = states.stream().map(DescribedState::current).toList();
        Bytes result = apply.get();
        for (int i = 0; i < states.size(); i++) {
            states.get(i).additionUsedSince(before.get(i), scope).ifPresent(this::fail);
        }
        return result;
    }

    private void fail(String addition) {
        boolean isRaised = scope.ownVersion() > scope.versionInForce();
        int version = isRaised ? scope.ownVersion() : scope.versionInForce() + 1;
        throw new StateMachineException(
                "the state uses " + addition + " before it is active, so replicas would differ. "
                        + (isRaised ? "Guard" : "Raise applicationVersion to " + version + ", and guard")
                        + " its use: if (context.applicationVersion() >= " + version + ") { .. }. Nothing is lost");
    }
}
