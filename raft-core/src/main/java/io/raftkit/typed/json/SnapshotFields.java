package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.shapes.Schema;
import io.raftkit.shapes.Schema.Node;
import io.raftkit.shapes.SnapshotScope;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which unknown fields to ignore in a snapshot that the application writes itself, for which the cluster
 * records no schema.
 */
final class SnapshotFields {
    /**
     * A JSON field in a snapshot that the record type {@code owner} does not declare.
     *
     * @param isEmpty whether its value is null, 0, false, or an empty text, array or object
     */
    record Unknown(Node owner, String name, boolean isEmpty) {
        String place() {
            return owner.name() + "." + name;
        }

        /**
         * Lists candidates for this field's new name: the record's fields that never occur in the snapshot. A field
         * with {@code Since} is weaker evidence, because it is also omitted while unset.
         */
        List<String> successors(LossyReadDetector snapshot, boolean includesSince) {
            return owner.parts().entrySet().stream()
                    .filter(part -> includesSince || !part.getValue().detail().equals(SchemaAnalysis.SPARSE))
                    .map(Map.Entry::getKey)
                    .filter(field -> owner.hasField(field) && !snapshot.hasSeen(owner, field))
                    .toList();
        }

        String rename(List<String> successors) {
            return "Since this snapshot, " + Comparison.rename(owner.name(), name, successors);
        }
    }

    /** A value that was read without its unknown fields, and the skipped fields in the form {@code Type.field}. */
    private record Partial<T>(T value, Set<String> skipped, LossyReadDetector losses) {
        static <T> Partial<T> of(Format<T> format, Bytes encoded) {
            Set<String> names = new HashSet<>();
            Set<String> skipped = new TreeSet<>();
            T value = format.readAtAnyDepth(encoded, (owner, name) -> {
                        names.add(name);
                        skipped.add(owner.getSimpleName() + "." + name);
                        return true;
                    })
                    .value();
            return new Partial<>(value, skipped, outline(format, encoded, names));
        }
    }

    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /**
     * Reads a snapshot that the mapper refuses. Accepts unknown fields that do not look renamed, if the snapshot is
     * from an earlier application version (they were removed since) or they are empty (a later version may have added
     * them).
     *
     * @throws IllegalArgumentException if the snapshot has any other unknown field
     */
    <T> T read(Format<T> format, Bytes encoded, SnapshotScope scope, IllegalArgumentException refusal) {
        Partial<T> partial;
        try {
            partial = Partial.of(format, encoded);
        } catch (IllegalArgumentException e) {
            refusal.addSuppressed(e);
            throw refusal;
        }
        Set<String> accepted = new HashSet<>();
        for (Unknown field : partial.losses.unknown()) {
            List<String> successors = field.successors(partial.losses, !field.isEmpty);
            if (!successors.isEmpty()) {
                throw new IllegalArgumentException(refusal.getMessage() + ". " + field.rename(successors), refusal);
            }
            if (!field.isEmpty && scope.versionInForce() >= scope.ownVersion()) {
                throw new IllegalArgumentException(
                        refusal.getMessage() + ". If you have removed " + field.place()
                                + ", declare a higher applicationVersion, or put @JsonIgnoreProperties(\"" + field.name
                                + "\") on " + field.owner.name()
                                + ". If a later version has added it, start this node with that version",
                        refusal);
            }
            accepted.add(field.place());
        }
        if (!accepted.containsAll(partial.skipped)) {
            throw refusal; // a field was skipped inside an opaque type
        }
        report(partial.skipped, scope);
        return partial.value;
    }

    /**
     * Checks a snapshot that only a lenient mapper could read. Release 0.3.0 accepted such snapshots, so only an
     * obvious rename is rejected: a non-empty field from an earlier version is dropped, and the same record now writes
     * a field that has no {@code Since} and never occurs in the snapshot.
     */
    <T> void review(Format<T> format, Bytes encoded, SnapshotScope scope) {
        List<String> renames = new ArrayList<>();
        try {
            Partial<T> partial = Partial.of(format, encoded);
            report(partial.skipped, scope);
            for (Unknown field : partial.losses.unknown()) {
                List<String> successors = new ArrayList<>(field.successors(partial.losses, false));
                if (!successors.isEmpty() && !field.isEmpty && scope.versionInForce() < scope.ownVersion()) {
                    LossyReadDetector rewritten = outline(format, format.encode(partial.value), Set.of());
                    successors.removeIf(name -> !rewritten.hasSeen(field.owner, name));
                    if (!successors.isEmpty()) {
                        renames.add(field.rename(successors));
                    }
                }
            }
        } catch (IllegalArgumentException e) {
            return; // the snapshot differs in more than unknown fields, so it cannot be checked
        }
        if (!renames.isEmpty()) {
            throw new IllegalArgumentException(String.join(". ", renames));
        }
    }

    private static LossyReadDetector outline(Format<?> format, Bytes encoded, Set<String> unknownNames) {
        Set<String> words = new HashSet<>(unknownNames);
        for (Node type : format.schema().nodes()) {
            if (type.kind() == Schema.Kind.RECORD || type.kind() == Schema.Kind.UNION) {
                words.addAll(type.parts().keySet());
                words.add(type.detail().replace(SchemaAnalysis.TAG_FIELD, ""));
            }
        }
        return format.losses(encoded, new Tree.Outline(words));
    }

    private void report(Set<String> ignored, SnapshotScope scope) {
        if (reported.addAll(ignored)) {
            // No static logger: outside a node, the codecs must work without slf4j.
            Log.of(SnapshotFields.class)
                    .warn(
                            "a snapshot of version {} has the fields {}, which version {} lacks and ignores",
                            scope.versionInForce(),
                            ignored,
                            scope.ownVersion());
        }
    }
}
