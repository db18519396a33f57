package io.raftkit.system.released;

import java.util.Comparator;

/** The declaration of a type of the API, or of one of its members. */
record Signature(String type, String text) implements Comparable<Signature> {
    private static final Comparator<Signature> ORDER = Comparator.comparing(Signature::type)
            .thenComparing(Signature::isMember)
            .thenComparing(Signature::text);

    boolean isAbstractMethod() {
        return isMember() && text.contains("abstract ");
    }

    /** The name of the method or field, {@code new} for a constructor, and empty for the type's declaration. */
    String member() {
        String name = isMember() ? text.replaceFirst("\\(.*", "").replaceFirst(".* ", "") : "";
        return type.endsWith("." + name) && text.contains("(") ? "new" : name;
    }

    private boolean isMember() {
        return !text.contains("class ") && !text.contains("interface ");
    }

    @Override
    public int compareTo(Signature other) {
        return ORDER.compare(this, other);
    }
}
