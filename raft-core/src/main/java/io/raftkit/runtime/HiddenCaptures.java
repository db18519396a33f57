package io.raftkit.runtime;

import io.raftkit.runtime.node.OptionalMethods;
import io.raftkit.spi.StateMachine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** Finds wrappers that do not pass on {@code captureQuery}, although a state machine inside them has it. */
final class HiddenCaptures {
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<String> warnings = new ArrayList<>();

    private HiddenCaptures() {}

    static List<String> warningsFor(StateMachine machine) {
        HiddenCaptures search = new HiddenCaptures();
        var unused = search.captures(machine);
        return search.warnings;
    }

    private boolean captures(Object layer) {
        if (!seen.add(layer)) {
            return false;
        }
        boolean hasMethod = !OptionalMethods.isInherited(layer, "captureQuery");
        List<?> wrapped = OptionalMethods.wrappedBy(layer);
        boolean captures = wrapped.isEmpty() && hasMethod;
        for (Object inner : wrapped) {
            captures |= captures(inner);
        }
        if (captures && !hasMethod) {
            warnings.add("answers slow queries in one step: the wrapper "
                    + layer.getClass().getName() + " must pass on captureQuery()");
        }
        return captures;
    }
}
