package io.raftkit.typed.json;

import io.raftkit.shapes.SnapshotScope;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.slf4j.LoggerFactory;

/** Decides which unknown fields of a hand-written snapshot are ignored. Its shape is not recorded. */
final class SnapshotFields {

    /**
     * A field that its record does not have.
     *
     * @param isEmpty whether its value is 0, false, or an empty text, array or object
     * @param lacking the fields of the record that the same object lacks, to which it may have been renamed
     */
    record Unknown(String owner, String name, boolean isEmpty, List<String> lacking) {}

    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /**
     * Accepts fields that were removed since the snapshot's version, and empty ones, which a later version has added.
     *
     * @return the test for a field of a class
     * @throws IllegalArgumentException if there is another field
     */
    BiPredicate<Class<?>, String> accept(Set<Unknown> fields, SnapshotScope scope, IllegalArgumentException refusal) {
        Set<String> ignored = new TreeSet<>();
        for (Unknown field : fields) {
            String name = field.owner + "." + field.name;
            if (!field.lacking.isEmpty()) {
                throw new IllegalArgumentException(
                        refusal.getMessage() + ". Since this snapshot, "
                                + Comparison.rename(field.owner, field.name, field.lacking),
                        refusal);
            }
            if (!field.isEmpty && scope.versionInForce() >= scope.ownVersion()) {
                throw new IllegalArgumentException(
                        refusal.getMessage() + ". If you have removed " + name
                                + ", declare a higher applicationVersion, or put @JsonIgnoreProperties(\"" + field.name
                                + "\") on " + field.owner
                                + ". If a later version has added it, start this node with that version",
                        refusal);
            }
            ignored.add(name);
        }
        if (reported.addAll(ignored)) {
            // Not in a field: the codecs work without slf4j outside a node.
            LoggerFactory.getLogger(SnapshotFields.class)
                    .warn(
                            "a snapshot of version {} has the fields {}, which version {} lacks and ignores",
                            scope.versionInForce(),
                            ignored,
                            scope.ownVersion());
        }
        return (owner, name) -> ignored.contains(owner.getSimpleName() + "." + name);
    }
}
