package io.raftkit.spi;

import io.raftkit.model.Risk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports lasting problems, each as a {@link Risk}. If a node's log store, snapshot store, transport or state machine
 * also implements this interface, the node reports that component's risks. The same applies to
 * {@linkplain StateMachine#wrappedStateMachines wrapped} state machines.
 */
@FunctionalInterface
public interface RiskSource {

    /** The current risks. Called often and from any thread, so it must not block. */
    List<Risk> risks();

    /**
     * Returns the risks of a component, or none if it is not a {@code RiskSource}. Wrappers use this method to
     * delegate.
     */
    static List<Risk> of(@Nullable Object part) {
        try {
            return part instanceof RiskSource source ? List.of(source.risks().toArray(Risk[]::new)) : List.of();
        } catch (RuntimeException e) { // one failing source must not hide the other risks
            return List.of(new Risk(Risk.Kind.OTHER, "a RiskSource cannot report its risks: " + e));
        }
    }
}
