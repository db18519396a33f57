package io.raftkit.spi;

import io.raftkit.model.Risk;
import java.util.List;

/**
 * Reports lasting problems. If a node's log store, snapshot store, transport or state machine also implements this
 * interface, its risks are among those of the node.
 */
@FunctionalInterface
public interface RiskSource {

    /** The present risks. Called often and from any thread, so it must not block. */
    List<Risk> risks();

    /** The risks of a part, or none if it is no {@code RiskSource}. A wrapper passes them on with this. */
    static List<Risk> of(Object part) {
        return part instanceof RiskSource source ? source.risks() : List.of();
    }
}
