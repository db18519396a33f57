package io.raftkit.typed.state;

import org.jspecify.annotations.Nullable;

/** The schema that the readers of a snapshot, which may run an older version, have for one position in the state. */
interface ReaderSchema {
    /** Readers with this node's own types. */
    ReaderSchema SELF = Label::name;

    /** The readers' name for a field, a subtype or a constant; null if the readers do not know it. */
    @Nullable
    String nameOf(Label label);

    /** The readers' schema for a field or subtype, by the name that {@link #nameOf} returned. */
    default ReaderSchema member(String name) {
        return this;
    }

    /** The readers' schema for the elements of a collection, or the values of a map. */
    default ReaderSchema content() {
        return this;
    }

    default ReaderSchema keys() {
        return this;
    }

    /** Converts a scalar's text to the readers' type, which may be narrower; null if the value does not fit. */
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
     * Infers the readers' schema from annotations, for when no schema is recorded.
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
            return isEarlier && !label.aliases().isEmpty() ? label.aliases().get(0) : label.name();
        }
    }
}
