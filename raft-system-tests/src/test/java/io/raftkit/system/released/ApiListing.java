package io.raftkit.system.released;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The contents of {@code released/api.txt}.
 *
 * @param since for each signature, the first version that had it in this form
 */
record ApiListing(SortedMap<Signature, String> since) {
    static ApiListing parse(String text) {
        SortedMap<Signature, String> since = new TreeMap<>();
        String type = "";
        for (String line : text.lines().toList()) {
            if (line.startsWith(" ")) {
                String[] parts = line.strip().split(" ", 2);
                since.put(new Signature(type, parts[1]), parts[0]);
            } else {
                type = line;
            }
        }
        return new ApiListing(since);
    }

    /** The differences from {@code actual} that can break a program of one of these versions. */
    List<String> breaks(Set<Signature> actual, List<String> releases) {
        List<Signature> released = since.keySet().stream()
                .filter(signature -> releases.contains(since.get(signature)))
                .toList();
        Set<String> types = released.stream().map(Signature::type).collect(Collectors.toSet());
        Stream<String> removed = released.stream()
                .filter(signature -> !actual.contains(signature))
                .map(signature -> "removed or changed, in the API since " + since.get(signature) + ": " + signature);
        Stream<String> demanded = actual.stream()
                .filter(signature -> signature.isAbstractMethod() && !since.containsKey(signature))
                .filter(signature -> types.contains(signature.type()))
                .map(signature -> "new, and without a default: " + signature);
        return Stream.concat(removed, demanded).toList();
    }

    /** The listing of {@code actual}, whose new signatures are those of {@code version}. */
    ApiListing updated(Set<Signature> actual, String version) {
        SortedMap<Signature, String> updated = new TreeMap<>();
        actual.forEach(signature -> updated.put(signature, since.getOrDefault(signature, version)));
        return new ApiListing(updated);
    }

    String text() {
        StringBuilder text = new StringBuilder();
        String type = "";
        for (Signature signature : since.keySet()) {
            if (!signature.type().equals(type)) {
                type = signature.type();
                text.append(type).append('\n');
            }
            text.append("  %s %s\n".formatted(since.get(signature), signature.text()));
        }
        return text.toString();
    }
}
