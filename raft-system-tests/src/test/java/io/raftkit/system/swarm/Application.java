package io.raftkit.system.swarm;

import io.raftkit.model.NodeId;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The simulated application: what is installed on each machine, and the behaviour that features have switched on. */
final class Application {
    /** In a result, the part that may differ between replicas follows this character. */
    static final char END_OF_COMMON_PART = '|';

    static final long USUAL_APPLY_NANOS = 10_000;

    private final Map<NodeId, Integer> installed = new HashMap<>();

    Release<?, ?> first = Release.UNTYPED;
    Release<?, ?> second = Release.UNTYPED;
    boolean isDeclared;
    boolean isOnDisk;

    /** The virtual time until which commits of states find no space. */
    long stateDiskFullUntil;

    /** The virtual time that a command takes. */
    long applyNanos = USUAL_APPLY_NANOS;

    /** Draws the text at the end of all results of a process. */
    Function<NodeId, String> wording = machine -> "";

    /** The time that a hand-written capture begins with. */
    LongSupplier captureTime = () -> 0;

    /** The second step of a query with this answer; empty to answer in one step. */
    BiFunction<Replica, String, Optional<QueryCapture<String>>> secondStep = (replica, answer) -> Optional.empty();

    /** Run within each command, and within each commit of a state on disk. */
    final List<Runnable> onApply = new ArrayList<>();

    final List<Runnable> onCommit = new ArrayList<>();

    /** The application version with which a machine starts next. */
    int versionOn(NodeId machine) {
        return installed.getOrDefault(machine, 1);
    }

    void install(NodeId machine, int version) {
        installed.put(machine, version);
    }

    StateMachine newMachine(NodeId machine, Ledger ledger, Path directory) {
        Release<?, ?> release = versionOn(machine) == 1 ? first : second;
        return newMachine(release, ledger, directory);
    }

    private <C extends Release.Command, S extends Release.State<S>> StateMachine newMachine(
            Release<C, S> release, Ledger ledger, Path directory) {
        if (isOnDisk) {
            return release.protocol().stateMachine(new LedgerOnDisk<>(release, ledger, directory));
        }
        return release.protocol()
                .stateMachine(isDeclared ? new DeclaredLedger<>(release, ledger) : new PlainLedger<>(release, ledger));
    }
}
