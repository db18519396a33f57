package io.raftkit.runtime.version;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.machines.MachineStack;
import io.raftkit.model.Bytes;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.shapes.Schema;
import io.raftkit.shapes.SchemaProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The schemas of what this node's application sends to clients. They are declared apart from the others (ADR 0055): a
 * declaration has a part for each state machine and kind of output, with the kind in place of the commands' schema.
 */
public final class OutputSchemas {
    private final Declaration own;

    /** The schemas of a restored backup, whose version no member has run. */
    private volatile @Nullable Declaration ofOldBackup;

    OutputSchemas(Declaration own) {
        this.own = own;
    }

    static Declaration describe(ApplicationState application, int version) {
        List<MachineSchemas> parts = new ArrayList<>();
        application.partsByName().forEach((name, machine) -> {
            List<SchemaProvider> found = MachineStack.of(machine).layers(SchemaProvider.class);
            for (SchemaProvider.Output kind : SchemaProvider.Output.values()) {
                Bytes shape = found.size() == 1 ? found.getFirst().outputShape(kind) : Bytes.EMPTY;
                parts.add(new MachineSchemas(name, Bytes.utf8(kind.name()), shape));
            }
        });
        return new Declaration(
                version, parts.stream().allMatch(part -> part.state().isEmpty()) ? List.of() : parts);
    }

    public Declaration declaration() {
        return own;
    }

    public boolean areKnown() {
        return !own.parts().isEmpty();
    }

    /** Throws an exception if a client of the active version would miss a field, and read it as unset. */
    public void requireCompatibleWith(Declarations declared) {
        Declaration active = declared.outputs().inForce();
        if (active == null || active.version() > own.version() || active.equals(ofOldBackup)) {
            return;
        }
        if (active.version() < own.version()
                && declared.outputs().members().values().stream().allMatch(own::equals)) {
            ofOldBackup = active;
            return;
        }
        TreeSet<String> missing = new TreeSet<>();
        for (MachineSchemas part : own.parts()) {
            List<MachineSchemas> ofKind = active.parts().stream()
                    .filter(each -> each.commands().equals(part.commands()))
                    .toList();
            boolean isFirst = part.name().equals(own.parts().getFirst().name());
            Bytes recorded =
                    new Declaration(0, ofKind).part(part.name(), isFirst).state();
            // Within one version, a build that only lacks fields may be the one before they were added.
            Schema.missingFields(recorded, part.state()).stream()
                    .filter(each ->
                            active.version() < own.version() || !each.gained().isEmpty())
                    .forEach(each -> missing.add(each.toString()));
        }
        if (!missing.isEmpty()) {
            throw new InvalidRequestException("clients of version " + active.version() + " would read fields of"
                    + " results or events as unset, because this build lacks " + String.join("; ", missing)
                    + ". Keep the name of a renamed field with @JsonProperty. If no client needs the field, name it in"
                    + " @JsonIgnoreProperties on its record (protobuf: reserved). Nothing is lost");
        }
    }
}
