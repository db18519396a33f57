package io.raftkit.typed.json;

import java.lang.reflect.Member;
import java.util.List;
import java.util.Set;

/**
 * The result of a {@link TypeAnalysis}.
 *
 * @param untagged sealed types whose values the mapper would write without the name of their class
 * @param subtypes subtypes of sealed types that the mapper does not know
 * @param getters methods of records that look like getters, but belong to no component
 * @param unwritableKeys classes of map keys whose {@code toString()}, which the mapper would write, does not read back
 * @param hasNewFields whether a field has {@code Since}, and so may be missing
 * @param unreadable an error message for each field or subtype that Jackson cannot create
 * @param hollow the names of classes that have fields, but none that the mapper can set
 * @param hasBitSets whether the type contains a {@code BitSet} for which the mapper has no format
 */
record Findings(
        Set<Class<?>> untagged,
        Set<Class<?>> subtypes,
        Set<Member> getters,
        Set<Class<?>> unwritableKeys,
        boolean hasNewFields,
        List<String> unreadable,
        List<String> hollow,
        boolean hasBitSets) {
    static final Findings NONE =
            new Findings(Set.of(), Set.of(), Set.of(), Set.of(), false, List.of(), List.of(), false);

    Findings withoutGetters() {
        return new Findings(untagged, subtypes, Set.of(), unwritableKeys, hasNewFields, unreadable, hollow, hasBitSets);
    }

    static IllegalArgumentException unwritable(Object key) {
        return new IllegalArgumentException(
                "keys of the type " + key.getClass().getSimpleName() + " cannot be read back, because keys"
                        + " are strings in JSON. Use a list of records, or give the key a @JsonValue");
    }
}
