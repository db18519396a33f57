package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The results of the commands that were generated so far. A state machine is created and applies the commands only when
 * a result is read, because most generators read none, and opening a state on disk is slow.
 */
final class EarlierResults extends AbstractList<Bytes> {
    private final Supplier<StateMachineUnderTest> machines;
    private final List<CommandLog.Entry> entries = new ArrayList<>();
    private final List<Bytes> results = new ArrayList<>();
    private @Nullable StateMachineUnderTest machine;

    EarlierResults(Supplier<StateMachineUnderTest> machines) {
        this.machines = machines;
    }

    /** Adds the result of the next entry. */
    void follow(CommandLog.Entry entry) {
        entries.add(entry);
    }

    @Override
    public Bytes get(int index) {
        Objects.checkIndex(index, size());
        if (machine == null) {
            machine = machines.get();
        }
        while (results.size() <= index) {
            results.add(machine.resultOf(entries.get(results.size())));
        }
        return results.get(index);
    }

    @Override
    public int size() {
        return entries.size();
    }
}
