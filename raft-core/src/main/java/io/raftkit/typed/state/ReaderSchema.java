package io.raftkit.typed.state;

import org.jspecify.annotations.Nullable;

/** The schema that the readers of a snapshot, which may run an older version, have for one position in the state. */
interface ReaderSchema {
    /** The schema of readers that have the same types as this node. */
    ReaderSchema SELF = Label::name;

    /** The JSON name by which the snapshot's readers know a field, subtype or constant; null if they do not know it. */
    @Nullable
    String nameOf(Label label);

    /**
     * The schema that the snapshot's readers have for a field or subtype, by the name that {@link #nameOf} returned.
     */
    default ReaderSchema member(String name) {
        return this;
    }

    /** The schema that the snapshot's readers have for the elements of a collection, or the values of a map. */
    default ReaderSchema content() {
        return this;
    }

    default ReaderSchema keys() {
        return this;
    }

    /** Converts a scalar's text to the possibly narrower type of the snapshot's readers; null if it does not fit. */
    default @Nullable String narrow(SimpleAdapter adapter, String text) {
        return text;
    }

    default boolean readsNull() {
        return true;
    }

    default boolean readsDuplicates() {
        return true;
    }

    default String require(Label label) throws Mismatch {
        String name = nameOf(label);
        if (name == null) {
            throw Mismatch.notInForce(label.description());
        }
        return name;
    }

    /**
     * Infers from annotations the schema of readers that run {@code version}, if the cluster has recorded no schema.
     *
     * @param isEarlier whether the readers' version is below this node's. A renamed field is then written under its
     *     first alias, which older readers know
     */
    record OfVersion(int version, boolean isEarlier) implements ReaderSchema {
        @Override
        public @Nullable String nameOf(Label label) {
            if (label.since() > version) {
                return null;
            }
            return isEarlier && !label.aliases().isEmpty() ? label.aliases().getFirst() : label.name();
        }
    }
}
