package io.raftkit.runtime.version;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.machines.NamedMachines;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.shapes.Change;
import io.raftkit.shapes.CommandProbe;
import io.raftkit.shapes.Described;
import io.raftkit.shapes.DescribedState;
import io.raftkit.shapes.SchemaProvider;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.StateMachine;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The version and schemas of this node's application, and how they compare with recorded ones. From any thread. */
@NodeScope
public final class LocalSchemas {
    private record Layer(String name, boolean isFirst, SchemaProvider types) {
        MachineSchemas in(Declaration declaration) {
            return declaration.part(name, isFirst);
        }
    }

    private final StateMachine machine;
    private final @Nullable NamedMachines named;
    private final List<Layer> layers = new ArrayList<>();
    private final Declaration declaration;
    private final OutputSchemas outputs;
    private @Nullable String setupRisk;

    @Inject
    LocalSchemas(ApplicationState application, NodeSettings settings, Peers peers) {
        this.machine = application.machine();
        this.named = application.stack().named().stream().findFirst().orElse(null);
        int version = settings.levels().application();
        this.declaration = unlessTooLarge(describe(application, version), settings, peers);
        this.outputs = new OutputSchemas(unlessTooLarge(OutputSchemas.describe(application, version), settings, peers));
        if (declaration.parts().isEmpty()) {
            layers.clear();
        }
    }

    /** For a state machine that belongs to no node. */
    public LocalSchemas(ApplicationState application, int version) {
        this.machine = application.machine();
        this.named = null;
        this.declaration = describe(application, version);
        this.outputs = new OutputSchemas(new Declaration(version, List.of()));
    }

    private Declaration unlessTooLarge(Declaration whole, NodeSettings settings, Peers peers) {
        int bytes =
                Declarations.declaring(settings.self(), whole, false).encode().length();
        if (whole.parts().isEmpty() || bytes <= peers.maxPayloadBytes()) {
            return whole;
        }
        setupRisk = settings + " cannot check upgrades: the schemas of its types have " + bytes
                + " bytes. Raise the limit of the transport (maxFrameBytes) on all servers";
        return new Declaration(whole.version(), List.of());
    }

    private Declaration describe(ApplicationState application, int version) {
        List<MachineSchemas> parts = new ArrayList<>();
        application.partsByName().forEach((name, part) -> {
            List<SchemaProvider> found = application.stack().schemasIn(part);
            // Several schema providers inside a user's wrapper are ignored: a later version could not match them
            // without names.
            Optional<SchemaProvider> only = found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
            only.ifPresent(types -> layers.add(new Layer(name, parts.isEmpty(), types)));
            parts.add(new MachineSchemas(
                    name,
                    only.flatMap(SchemaProvider::commandType)
                            .map(Described::shape)
                            .orElse(Bytes.EMPTY),
                    only.flatMap(SchemaProvider::stateType)
                            .map(Described::shape)
                            .orElse(Bytes.EMPTY)));
        });
        return new Declaration(version, layers.isEmpty() ? List.of() : List.copyOf(parts));
    }

    public Declaration declaration() {
        return declaration;
    }

    public OutputSchemas outputs() {
        return outputs;
    }

    /** A warning if the schemas are too large to be declared. */
    public Optional<String> setupRisk() {
        return Optional.ofNullable(setupRisk);
    }

    /** Whether any state machine provides schemas. */
    public boolean areKnown() {
        return !layers.isEmpty();
    }

    /** Whether the application has {@code StateMachines}. */
    public boolean hasNames() {
        return named != null;
    }

    /** The names of this application's active state machines, if the cluster has yet to record one of them. */
    public Optional<MachineNames> unrecordedNames(Declarations declared, Levels levels) {
        return named == null || levels.features() < Levels.SHAPES
                ? Optional.empty()
                : declared.names().additionOf(named, declaration.version(), levels);
    }

    /** Throws an exception if this application has another first state machine than the recorded one. */
    public void requireSameFirst(Declarations declared) {
        if (named != null) {
            namesIn(declared).conflictWith(named).ifPresent(LocalSchemas::refuseNames);
        }
    }

    /** Like {@link #requireSameFirst}, and throws if a recorded state machine is neither present nor removed. */
    public void requireNames(Declarations declared) {
        requireSameFirst(declared);
        if (named != null) {
            namesIn(declared).lossWith(named, declaration.version()).ifPresent(LocalSchemas::refuseNames);
        }
    }

    private static MachineNames namesIn(Declarations declared) {
        Declaration inForce = declared.inForce();
        return inForce != null && declared.names().equals(MachineNames.NONE)
                ? MachineNames.besideSchemas(inForce)
                : declared.names();
    }

    private static void refuseNames(String conflict) {
        throw new InvalidRequestException(conflict + ". Nothing is lost");
    }

    /**
     * The {@link AdditionCheck} for entries at which {@code levels} and the schemas of {@code inForce} are active; null
     * if those entries need no check.
     */
    public @Nullable AdditionCheck additionCheck(Levels levels, @Nullable Declaration inForce) {
        // A version can become active before its schemas are recorded, and its code may use newly added fields and
        // values by then.
        if (inForce == null || inForce.version() < levels.application()) {
            return null;
        }
        List<DescribedState> changed = layers.stream()
                .filter(layer ->
                        !layer.in(inForce).state().equals(layer.in(declaration).state()))
                .flatMap(layer -> layer.types().stateType().stream())
                .map(DescribedState.class::cast)
                .toList();
        return changed.isEmpty() ? null : new AdditionCheck(changed, scope(levels, inForce));
    }

    /** Why a snapshot would lose data that the active version may need; null if it would not. */
    public @Nullable String objectionToSnapshot(Levels levels, Declarations declared) {
        boolean isAhead = declaration.version() > levels.application();
        Declaration inForce = declared.inForce();
        List<String> lost = new ArrayList<>();
        if (inForce != null && (isAhead || inForce.version() == levels.application())) {
            lost.addAll(changesOfState(inForce, Change.Kind.IGNORED_FIELD));
            lost.addAll(changesOfState(inForce, Change.Kind.LOST_FIELD));
        }
        if (named != null && isAhead) {
            declared.names().removedBy(named).forEach(name -> lost.add("the state machine " + name));
        }
        return lost.isEmpty()
                ? null
                : "this build drops " + String.join(" and ", lost) + ", which a rollback needs. Snapshots and backups"
                        + " resume when all members run this build, and its version " + declaration.version()
                        + " is active. If another member needs a snapshot first, roll this node back meanwhile";
    }

    /** The differences of one kind between this application's state schemas and those in {@code recorded}. */
    public List<String> changesOfState(Declaration recorded, Change.Kind kind) {
        return changes(recorded, SchemaProvider::stateType, MachineSchemas::state)
                .filter(change -> change.kind() == kind)
                .map(Change::text)
                .distinct()
                .toList();
    }

    /** The states that state machines declare as one immutable value, in the order of their state machines. */
    public List<DescribedState> declaredStates() {
        return layers.stream()
                .flatMap(layer -> layer.types().stateType().stream())
                .map(DescribedState.class::cast)
                .toList();
    }

    /** A hash of the schemas of the declared states; 0 if there are none. */
    public int hashOfStates() {
        CRC32C hash = new CRC32C();
        declaration.parts().forEach(part -> hash.update(part.state().asByteBuffer()));
        return (int) hash.getValue();
    }

    /** Why commands of a recorded schema would be read wrongly. */
    public List<String> conflictsInCommands(Declaration recorded) {
        return changes(recorded, SchemaProvider::commandType, MachineSchemas::commands)
                .filter(change -> change.kind() == Change.Kind.CONFLICT)
                .map(Change::text)
                .toList();
    }

    /** The fields of the active commands or state that this application neither has nor declares as removed. */
    private List<String> undeclaredRemovals(
            Declaration active,
            Function<SchemaProvider, Optional<Described>> type,
            Function<MachineSchemas, Bytes> shape) {
        return changes(active, type, shape)
                .filter(change -> change.kind() == Change.Kind.LOST_FIELD)
                .map(change -> "it lacks " + change.text() + ". Keep that field, or start the build that has it. To"
                        + " drop its values, name it in @JsonIgnoreProperties on its record (protobuf: reserved)")
                .toList();
    }

    /** Why this application would misread the commands of the active schemas. */
    List<String> conflictsInActiveCommands(Declaration active) {
        List<String> conflicts = new ArrayList<>(conflictsInCommands(active));
        conflicts.addAll(undeclaredRemovals(active, SchemaProvider::commandType, MachineSchemas::commands));
        return conflicts;
    }

    /**
     * Why this application would misread a state with the recorded schema. A missing type is a conflict unless the
     * version was raised, because a newer build may have written it.
     *
     * @param isActive false for a snapshot: a version that was active since then may have removed a field
     */
    private List<String> conflictsInState(Declaration recorded, boolean isActive) {
        boolean isLater = declaration.version() > recorded.version();
        List<String> conflicts = new ArrayList<>(changesOfState(recorded, Change.Kind.CONFLICT));
        if (isActive || !isLater) {
            conflicts.addAll(undeclaredRemovals(recorded, SchemaProvider::stateType, MachineSchemas::state));
        }
        if (!isLater) {
            changesOfState(recorded, Change.Kind.LOST_VALUE)
                    .forEach(lost -> conflicts.add("its state lacks " + lost + ". If you have removed that, declare a"
                            + " higher applicationVersion, such as " + (recorded.version() + 1L)
                            + ", or delete the data directory if it holds only test data;"
                            + " otherwise start the later build"));
        }
        return conflicts;
    }

    private Stream<Change> changes(
            Declaration recorded,
            Function<SchemaProvider, Optional<Described>> type,
            Function<MachineSchemas, Bytes> shape) {
        return layers.stream().flatMap(layer -> {
            Bytes before = shape.apply(layer.in(recorded));
            return type.apply(layer.types()).filter(any -> !before.isEmpty()).stream()
                    .flatMap(own -> own.changesSince(before).stream());
        });
    }

    /** Throws an exception if this application would misread the commands or the state of the active schemas. */
    public void requireCompatibleWith(@Nullable Declaration inForce) {
        if (inForce != null && isComparable(inForce)) {
            List<String> conflicts = conflictsInActiveCommands(inForce);
            conflicts.addAll(conflictsInState(inForce, true));
            refuse(conflicts, "the data of version " + inForce.version(), "That version still runs");
        }
    }

    /** Throws an exception if this application would misread a snapshot with these schemas. */
    public void requireRestorable(@Nullable Declaration ofSnapshot) {
        requireRestorable(ofSnapshot, false);
    }

    void requireRestorable(@Nullable Declaration ofSnapshot, boolean isActive) {
        if (ofSnapshot != null && isComparable(ofSnapshot)) {
            refuse(
                    conflictsInState(ofSnapshot, isActive),
                    "a snapshot of version " + ofSnapshot.version(),
                    "If there are versions in between, start each in turn");
        }
    }

    /** False for a newer version's schemas. The version check stops such an outdated node, with its own error. */
    private boolean isComparable(Declaration recorded) {
        return recorded.version() <= declaration.version();
    }

    private void refuse(List<String> conflicts, String what, String advice) {
        if (!conflicts.isEmpty()) {
            throw new InvalidRequestException(
                    "this application declares version " + declaration.version() + ", and would misread " + what + ": "
                            + String.join("; ", new LinkedHashSet<>(conflicts)) + ". Nothing is lost. " + advice);
        }
    }

    /** The most serious loss of data if an application with the schemas of {@code reader} decodes the command. */
    public Optional<Change> lossAt(Bytes command, Declaration reader) {
        return CommandProbe.arrivals(machine, command).stream()
                .flatMap(arrival -> layers.stream()
                        .filter(layer -> layer.types().equals(arrival.layer()))
                        .map(layer -> layer.in(reader).commands())
                        .filter(shape -> !shape.isEmpty())
                        .flatMap(shape ->
                                arrival
                                        .layer()
                                        .commandType()
                                        .flatMap(type -> type.lossAt(arrival.command(), shape))
                                        .stream()))
                .max(Comparator.comparing(Change::kind));
    }

    /** The {@link SnapshotScope} of a capture that only this node's version needs to read. */
    public SnapshotScope ownScope() {
        return scope(new Levels(Levels.NEWEST, declaration.version()), declaration);
    }

    /**
     * Like {@link #scope}, for a new snapshot. Once this node's version is active, the schemas of an earlier one limit
     * nothing: the member whose declaration would replace them may need this snapshot to catch up.
     */
    public SnapshotScope scopeToWrite(Levels levels, @Nullable Declaration inForce) {
        boolean isOutdated = inForce != null
                && inForce.version() < levels.application()
                && declaration.version() == levels.application();
        return scope(levels, isOutdated ? declaration : inForce);
    }

    /**
     * The {@link SnapshotScope} of a snapshot at whose last entry {@code levels} and the schemas of {@code inForce} are
     * active.
     */
    public SnapshotScope scope(Levels levels, @Nullable Declaration inForce) {
        Map<Described, Bytes> recorded = new HashMap<>();
        for (Layer layer : layers) {
            Bytes shape = inForce == null ? Bytes.EMPTY : layer.in(inForce).state();
            if (!shape.isEmpty()) {
                layer.types().stateType().ifPresent(type -> recorded.put(type, shape));
            }
        }
        return new SnapshotScope(levels.application(), Math.max(levels.application(), declaration.version()), recorded);
    }
}
