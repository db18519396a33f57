package io.raftkit.typed.state;

import org.jspecify.annotations.Nullable;

/** What the readers of a snapshot know of the type at one place in the state. */
interface ReaderSchema {
    /** Readers with this node's own types. */
    ReaderSchema SELF = Label::name;

    /** The name by which they know a field, a subtype or a constant; null if they do not know it. */
    @Nullable
    String nameOf(Label label);

    /** What they know of the field or subtype with a name that {@link #nameOf} has returned. */
    default ReaderSchema member(String name) {
        return this;
    }

    /** What they know of the elements of a collection, or the values of a map. */
    default ReaderSchema content() {
        return this;
    }

    default ReaderSchema keys() {
        return this;
    }

    /** A simple value as their type writes it, which may be narrower; null if that does not hold the value. */
    default @Nullable String narrow(SimpleAdapter form, String text) {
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
     * Readers whose shape is not recorded, judged by annotations.
     *
     * @param isEarlier whether their version is below this node's. They know an alias then, as a name or an alias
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
