package io.raftkit.typed.json;

import java.lang.reflect.Member;
import java.util.Map;
import java.util.Set;

/**
 * The result of a {@link TypeAnalysis}.
 *
 * @param untagged sealed types whose values the mapper would write without the name of their class
 * @param subtypes subtypes of sealed types that the mapper does not know
 * @param getters methods of records that look like getters, but belong to no component
 * @param written for each class, the names that the mapper writes without additions, also those that it cannot read
 * @param hasNewFields whether a field has {@code Since}, and so may be missing
 */
record Findings(
        Set<Class<?>> untagged,
        Set<Class<?>> subtypes,
        Set<Member> getters,
        Map<Class<?>, Set<String>> written,
        boolean hasNewFields) {
    static final Findings NONE = new Findings(Set.of(), Set.of(), Set.of(), Map.of(), false);
}
