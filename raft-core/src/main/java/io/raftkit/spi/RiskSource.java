package io.raftkit.spi;

import io.raftkit.model.Risk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports lasting problems. If a node's log store, snapshot store, transport or state machine also implements this
 * interface, its risks are among those of the node. So are those of {@linkplain StateMachine#wrappedStateMachines
 * wrapped} state machines.
 */
@FunctionalInterface
public interface RiskSource {

    /** The present risks. Called often and from any thread, so it must not block. */
    List<Risk> risks();

    /** The risks of a part, or none if it is no {@code RiskSource}. A wrapper passes them on with this. */
    static List<Risk> of(@Nullable Object part) {
        try {
            return part instanceof RiskSource source ? List.of(source.risks().toArray(Risk[]::new)) : List.of();
        } catch (RuntimeException e) { // it must not hide the risks of other parts
            return List.of(new Risk(Risk.Kind.OTHER, "a RiskSource cannot report its risks: " + e));
        }
    }
}
