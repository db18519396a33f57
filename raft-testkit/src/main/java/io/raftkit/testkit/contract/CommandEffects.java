package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.runtime.TypedCommand;
import io.raftkit.spi.ForwardingStateMachine;
import io.raftkit.spi.StateMachine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Finds the {@linkplain CommandKinds kinds} of typed commands that never change the state. The contract has then run
 * only the code that refuses them, for example because they name no existing id.
 */
final class CommandEffects {
    /**
     * A comparison reads the whole state, so only this many commands of a kind are all compared. After them, every
     * second command is compared, then every fourth, and so on each time that their number doubles.
     */
    private static final int ALL_COMPARED = 64;

    private final Supplier<StateMachine> machines;
    private final boolean comparesCaptures;
    private final Map<String, Integer> appliedByKind = new TreeMap<>();
    private final Set<String> effective = new HashSet<>();

    /** Compares the answers of queries unless {@code comparesCaptures}. */
    CommandEffects(Supplier<StateMachine> machines, boolean comparesCaptures) {
        this.machines = machines;
        this.comparesCaptures = comparesCaptures;
    }

    /** Applies a log, and fires the timers that the other tests fire. Does nothing unless the commands are typed. */
    void observe(CommandLog log) {
        StateMachine machine = machines.get();
        if (log.entries().stream()
                .allMatch(entry ->
                        typed(machine, entry.context(), entry.command()).isEmpty())) {
            return;
        }
        List<Bytes> queries = log.queries().stream().distinct().toList();
        observed(machine, queries).apply(log.entries());
        observed(machines.get(), queries)
                .apply(log.withPauseAt(log.length() / 2).entries());
        TimeChecks.checkTimers(log, () -> observed(machines.get(), queries), TimeChecks.Compared.TIMERS);
    }

    /** A line for the {@link GapReport} for each kind without an effect. */
    List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        String effect = comparesCaptures ? "the state" : "the answer of a query";
        appliedByKind.forEach((kind, count) -> {
            if (count == 0) {
                gaps.add("the command " + kind + ": it was never generated");
            } else if (!effective.contains(kind)) {
                gaps.add("the command " + kind + ": it never changed " + effect
                        + (count > ALL_COMPARED ? " in a sample of its " + count + " commands" : "")
                        + ". If it needs an earlier result, override anyCommandAfter");
            }
        });
        return gaps;
    }

    /** Whether to compare the state around the latest command of this kind. */
    private boolean isDue(String kind) {
        int count = appliedByKind.getOrDefault(kind, 0);
        int distance = Math.max(1, 2 * Integer.highestOneBit(count) / ALL_COMPARED);
        return !effective.contains(kind) && count % distance == 0;
    }

    private StateMachineUnderTest observed(StateMachine machine, List<Bytes> queries) {
        return new StateMachineUnderTest(new Observed(machine, queries));
    }

    private static List<TypedCommand> typed(StateMachine machine, StateMachine.ApplyContext context, Bytes command) {
        try {
            return TypedCommand.in(machine, context, command);
        } catch (IllegalArgumentException undecodable) {
            return List.of();
        }
    }

    /** Compares the state before and after commands, until their kind has had an effect. */
    private final class Observed extends ForwardingStateMachine {
        private final StateMachine machine;
        private final List<Bytes> queries;

        Observed(StateMachine machine, List<Bytes> queries) {
            super(machine);
            this.machine = machine;
            this.queries = queries;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            List<String> kinds = new ArrayList<>();
            for (TypedCommand each : typed(machine, context, command)) {
                String kind = CommandKinds.of(each);
                kinds.add(kind);
                if (appliedByKind.merge(kind, 1, Integer::sum) == 1) {
                    CommandKinds.declaredBeside(each).forEach(other -> appliedByKind.putIfAbsent(other, 0));
                }
            }
            if (kinds.stream().noneMatch(CommandEffects.this::isDue)) {
                return machine.apply(context, command);
            }
            List<Bytes> before = state();
            Bytes result = machine.apply(context, command);
            if (!state().equals(before)) {
                effective.addAll(kinds);
            }
            return result;
        }

        private List<Bytes> state() {
            StateMachineUnderTest inner = new StateMachineUnderTest(machine);
            return comparesCaptures ? List.of(inner.captured()) : inner.ask(queries);
        }
    }
}
