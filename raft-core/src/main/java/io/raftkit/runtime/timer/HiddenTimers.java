package io.raftkit.runtime.timer;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.runtime.node.OptionalMethods;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.TimerSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The timers of a state machine whose wrapper does not pass them on. They are only watched, and reported when they are
 * overdue: the wrapper may expect commands in another form.
 */
record HiddenTimers(Object wrapper, TimerSource<?> inner) implements TimerSource<Bytes> {
    static List<HiddenTimers> in(StateMachine machine) {
        List<HiddenTimers> found = new ArrayList<>();
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.add(machine);
        search(machine, seen, found);
        return found;
    }

    private static void search(Object layer, Set<Object> seen, List<HiddenTimers> found) {
        boolean hides = OptionalMethods.isInherited(layer, "nextTimer");
        for (Object each : OptionalMethods.wrappedBy(layer)) {
            if (each instanceof TimerSource<?> inner && seen.add(inner)) {
                if (hides) {
                    found.add(new HiddenTimers(layer, inner));
                }
                search(inner, seen, found);
            }
        }
    }

    @Override
    public Optional<TimedCommand<Bytes>> nextTimer() {
        return inner.nextTimer().map(timer -> new TimedCommand<>(timer.dueAt(), Bytes.EMPTY));
    }

    String name() {
        return inner.getClass().getName();
    }

    String problem() {
        return "its wrapper " + wrapper.getClass().getName() + " must pass on nextTimer()";
    }
}
