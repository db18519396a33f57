package io.raftkit.runtime.version;

import io.raftkit.machines.NamedMachines;
import io.raftkit.machines.UnknownNames;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The names that the state machines of a cluster have had. Immutable. Members add a name once the application version
 * that introduces or removes it is active, so the record needs no activation of its own.
 *
 * @param version the latest active application version whose names are recorded
 * @param first the names that have received the requests without a name; more than one after {@code restoredByName}
 * @param active the names that have been active
 * @param removed the names of {@code active} that are declared as removed
 * @param retired the names whose removal is known to be active, from feature level 4 on. Release 0.10.0 has added a
 *     name to {@code removed} even if the removal was rolled back
 */
public record MachineNames(
        int version, Set<String> first, Set<String> active, Set<String> removed, Set<String> retired) {
    static final MachineNames NONE = new MachineNames(0, Set.of(), Set.of(), Set.of(), Set.of());

    private static final Bytes FIRST = Bytes.utf8("f");
    private static final Bytes ACTIVE = Bytes.utf8("a");
    private static final Bytes REMOVED = Bytes.utf8("r");
    private static final Bytes RETIRED = Bytes.utf8("x");

    /** The names that come with the schemas of typed state machines. */
    static MachineNames besideSchemas(Declaration schemas) {
        List<String> names = schemas.parts().stream().map(MachineSchemas::name).toList();
        return names.isEmpty() || names.getFirst().isEmpty()
                ? NONE
                : new MachineNames(schemas.version(), Set.of(names.getFirst()), Set.copyOf(names), Set.of(), Set.of());
    }

    /**
     * The names that {@code own} adds to this record while an application version is active; empty if none. A member
     * with a later version does not know what the active one removes.
     */
    Optional<MachineNames> additionOf(NamedMachines own, int ownVersion, Levels levels) {
        List<String> names = own.namesActiveIn(levels.application());
        boolean isActive = ownVersion == levels.application();
        Set<String> gone = Set.copyOf(
                active.stream().filter(name -> isActive && own.isRemoved(name)).toList());
        MachineNames addition = new MachineNames(
                isActive ? ownVersion : version,
                Set.of(names.getFirst()),
                Set.copyOf(names),
                gone,
                levels.features() >= Levels.EVIDENCE ? gone : Set.of());
        return plus(addition).equals(this) ? Optional.empty() : Optional.of(addition);
    }

    /** Why {@code own} would give the requests without a name to the wrong state machine; empty if it would not. */
    Optional<String> conflictWith(NamedMachines own) {
        String name = own.namesActiveIn(version).getFirst();
        return first.isEmpty() || first.contains(name) || own.isRestoredByName()
                ? Optional.empty()
                : Optional.of("the first state machine is " + String.join(" or ", new TreeSet<>(first))
                        + " in the cluster's data, but " + name + " on this server: the first must keep its name"
                        + " and stay the first. If all requests use names, StateMachines.restoredByName() accepts the"
                        + " change");
    }

    /** Why {@code own} would lose the data of a state machine, or bring removed data back; empty if it would not. */
    Optional<String> lossWith(NamedMachines own, int ownVersion) {
        if (ownVersion < version) {
            return Optional.empty(); // the version check stops an outdated node, with its own error
        }
        return lackedBy(own)
                .filter(name -> !own.isRemoved(name) || ownVersion == version)
                .findFirst()
                .map(name -> own.isRemoved(name)
                        ? "the state machine " + name + " is removed, but belongs to the active version " + version
                                + ": raise applicationVersion, such as to " + (version + 1L)
                                + ", so that a rollback stays possible until all members have removed it"
                        : UnknownNames.lack(name))
                .or(() -> own.byName().keySet().stream()
                        .filter(retired::contains)
                        .findFirst()
                        .map(name -> "the state machine " + name + " was removed from this cluster, and some members"
                                + " may still store its data: give the new state machine another name"));
    }

    /** The names that {@code own} removes, and this record does not list as removed yet. */
    List<String> removedBy(NamedMachines own) {
        return lackedBy(own).filter(own::isRemoved).toList();
    }

    private Stream<String> lackedBy(NamedMachines own) {
        Set<String> present = own.byName().keySet();
        return active.stream()
                .filter(name -> !removed.contains(name) && !present.contains(name))
                .sorted();
    }

    MachineNames plus(MachineNames other) {
        return new MachineNames(
                Math.max(version, other.version),
                union(first, other.first),
                union(active, other.active),
                union(removed, other.removed),
                union(retired, other.retired));
    }

    private static Set<String> union(Set<String> some, Set<String> more) {
        return Set.copyOf(Stream.concat(some.stream(), more.stream()).toList());
    }

    /** The stored form: a declaration with a negative version, and a part for each name in each set. */
    Declaration encode() {
        List<MachineSchemas> parts = new ArrayList<>();
        new TreeSet<>(first).forEach(name -> parts.add(new MachineSchemas(name, FIRST, Bytes.EMPTY)));
        new TreeSet<>(active).forEach(name -> parts.add(new MachineSchemas(name, ACTIVE, Bytes.EMPTY)));
        new TreeSet<>(removed).forEach(name -> parts.add(new MachineSchemas(name, REMOVED, Bytes.EMPTY)));
        new TreeSet<>(retired).forEach(name -> parts.add(new MachineSchemas(name, RETIRED, Bytes.EMPTY)));
        return new Declaration(~version, List.copyOf(parts));
    }

    static MachineNames decode(Declaration stored) {
        return new MachineNames(
                ~stored.version(),
                namesIn(stored, FIRST),
                namesIn(stored, ACTIVE),
                namesIn(stored, REMOVED),
                namesIn(stored, RETIRED));
    }

    private static Set<String> namesIn(Declaration stored, Bytes set) {
        return Set.copyOf(stored.parts().stream()
                .filter(part -> part.commands().equals(set))
                .map(MachineSchemas::name)
                .toList());
    }
}
