package io.raftkit.runtime.version;

import io.raftkit.machines.NamedMachines;
import io.raftkit.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The names that the state machines of a cluster have had. Immutable. Members only add names, so the builds before and
 * after a legal change both agree with the record, and it needs no activation.
 *
 * @param version the active application version when a name was last added
 * @param first the names that have received the requests without a name; more than one after {@code restoredByName}
 * @param active the names that have been active
 * @param removed the names of {@code active} that a member has declared as removed
 */
public record MachineNames(int version, Set<String> first, Set<String> active, Set<String> removed) {
    static final MachineNames NONE = new MachineNames(0, Set.of(), Set.of(), Set.of());

    private static final Bytes FIRST = Bytes.utf8("f");
    private static final Bytes ACTIVE = Bytes.utf8("a");
    private static final Bytes REMOVED = Bytes.utf8("r");

    /** The names that come with the schemas of typed state machines. */
    static MachineNames besideSchemas(Declaration schemas) {
        List<String> names = schemas.parts().stream().map(MachineSchemas::name).toList();
        return names.isEmpty() || names.getFirst().isEmpty()
                ? NONE
                : new MachineNames(schemas.version(), Set.of(names.getFirst()), Set.copyOf(names), Set.of());
    }

    /** The names that {@code own} adds to this record while an application version is active; empty if none. */
    Optional<MachineNames> additionOf(NamedMachines own, int activeVersion) {
        List<String> names = own.namesActiveIn(activeVersion);
        List<String> gone = lackedBy(own).filter(own::isRemoved).toList();
        // A state machine that was omitted before the first record may return.
        Set<String> had = union(Set.copyOf(names), Set.copyOf(own.absentNames()));
        return first.contains(names.getFirst()) && active.containsAll(names) && gone.isEmpty()
                ? Optional.empty()
                : Optional.of(new MachineNames(activeVersion, Set.of(names.getFirst()), had, Set.copyOf(gone)));
    }

    /** Why {@code own} would misread the data that was written under these names; empty if it would not. */
    Optional<String> conflictWith(NamedMachines own) {
        if (first.isEmpty() || own.isRestoredByName()) {
            return Optional.empty();
        }
        // A state machine of a later version is an addition. Any other would already be in this record.
        List<String> names = own.namesActiveIn(version);
        if (!first.contains(names.getFirst())) {
            return Optional.of("the first state machine is " + String.join(" or ", new TreeSet<>(first))
                    + " in the cluster's data, but " + names.getFirst()
                    + " on this server: the first must keep its name"
                    + " and stay the first. If all requests use names, StateMachines.restoredByName() accepts the"
                    + " change");
        }
        List<String> added =
                names.stream().filter(name -> !active.contains(name)).toList();
        List<String> lost = lackedBy(own).filter(name -> !own.isRemoved(name)).toList();
        return added.isEmpty() || lost.isEmpty()
                ? Optional.empty()
                : Optional.of("the cluster's data has a state machine " + String.join(" and ", lost)
                        + ", and this server has " + String.join(" and ", added) + " instead: a state machine must"
                        + " keep its name. To replace one, add the new one with a higher application version, or drop"
                        + " the old state with StateMachines.restoredByName() or removed(name)");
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
                union(removed, other.removed));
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
        return new Declaration(~version, List.copyOf(parts));
    }

    static MachineNames decode(Declaration stored) {
        return new MachineNames(
                ~stored.version(), namesIn(stored, FIRST), namesIn(stored, ACTIVE), namesIn(stored, REMOVED));
    }

    private static Set<String> namesIn(Declaration stored, Bytes set) {
        return Set.copyOf(stored.parts().stream()
                .filter(part -> part.commands().equals(set))
                .map(MachineSchemas::name)
                .toList());
    }
}
