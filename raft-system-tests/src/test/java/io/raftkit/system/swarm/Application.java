package io.raftkit.system.swarm;

import io.raftkit.model.NodeId;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The simulated application: what is installed on each machine, and the behaviour that features have switched on. */
final class Application {
    /** In a result, the part that may differ between replicas follows this character. */
    static final char END_OF_COMMON_PART = '|';

    static final long USUAL_APPLY_NANOS = 10_000;

    /** Each release adds a fee. A command that gets it before the version is active makes the state wrong. */
    enum Logic {
        GUARDED,
        /** Also deletes the guard of the release before. */
        DELETES_OLD_GUARD,
        UNGUARDED,
        /** Unguarded, and with the version number of the release before. */
        UNNUMBERED
    }

    private final Map<NodeId, Integer> installed = new HashMap<>();

    /** The machines whose release has its removed commands again, under a higher version that it holds back. */
    final Set<NodeId> repairBuilds = new HashSet<>();

    Release<?, ?> first = Release.UNTYPED;
    Release<?, ?> second = Release.UNTYPED;
    Release<?, ?> third = Release.UNTYPED;

    /** The number of the last release whose rollout has begun or is planned. */
    int latest = 1;

    /** How that release changes the logic. All earlier ones have guarded their changes. */
    Logic logic = Logic.GUARDED;

    /** The accounts of each declared state so far, by the hash of its books. */
    final Map<Long, Accounts> accounts = new HashMap<>();

    boolean isDeclared;
    boolean isOnDisk;

    /** Whether the state on disk can be hashed in a dispute. */
    boolean hasRows;

    /** Whether a wrongly applied command shows only in its own result, and not in all later ones. */
    boolean showsErrorOnce;

    /** Whether a wrongly applied command shows in no result at all. */
    boolean hidesErrors;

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
        return releaseOn(machine) - (logicOn(machine) == Logic.UNNUMBERED ? 1 : 0);
    }

    /** The version that the machine declares. That of a repair build never becomes active. */
    int declaredOn(NodeId machine) {
        return versionOn(machine) + (repairBuilds.contains(machine) ? 1 : 0);
    }

    int releaseOn(NodeId machine) {
        return installed.getOrDefault(machine, 1);
    }

    private Logic logicOn(NodeId machine) {
        return releaseOn(machine) == latest ? logic : Logic.GUARDED;
    }

    /** The build on a machine gives the commands of earlier versions than this another effect than they have had. */
    int oldestCorrectVersion(NodeId machine) {
        return switch (logicOn(machine)) {
            case GUARDED -> 0;
            case DELETES_OLD_GUARD -> latest - 1;
            case UNGUARDED, UNNUMBERED -> latest;
        };
    }

    void install(NodeId machine, int release) {
        installed.put(machine, release);
        repairBuilds.remove(machine);
    }

    StateMachine newMachine(NodeId machine, Ledger ledger, Path directory) {
        Release<?, ?> types = releaseOn(machine) == 2 ? typesOn(machine).reordered() : typesOn(machine);
        if (repairBuilds.contains(machine)) {
            types = first.withStateOf(types);
        }
        return newMachine(types, ledger, directory);
    }

    Release<?, ?> typesOn(NodeId machine) {
        return List.of(first, second, third).get(releaseOn(machine) - 1);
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
