package io.raftkit.system.released;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The contents of {@code released/api.txt}: the API of the last release, and that of this build. As in a diff, a line
 * begins with {@code -} if only the release has it, and with {@code +} if only this build has it.
 */
record ApiListing(Release release, Set<Signature> released, Set<Signature> current) {
    private static final String HEADING = "release ";

    static ApiListing parse(String text) {
        List<String> lines = text.lines().toList();
        Set<Signature> released = new HashSet<>();
        Set<Signature> current = new HashSet<>();
        String type = "";
        for (String line : lines.subList(1, lines.size())) {
            if (line.charAt(1) != ' ') {
                type = line;
                continue;
            }
            Signature signature = new Signature(type, line.substring(2));
            if (!line.startsWith("+")) {
                released.add(signature);
            }
            if (!line.startsWith("-")) {
                current.add(signature);
            }
        }
        return new ApiListing(new Release(lines.get(0).substring(HEADING.length())), released, current);
    }

    /** The listing of {@code actual}. If {@code last} is a new release, its API is the one that was current. */
    ApiListing updated(Release last, Set<Signature> actual) {
        return new ApiListing(last, last.equals(release) ? released : current, actual);
    }

    /** The {@linkplain Changelog#nameOf names} of what is removed or changed, and of the new abstract methods. */
    List<String> breaks() {
        Set<String> releasedTypes = typesOf(released);
        Set<String> remaining = typesOf(current);
        Stream<Signature> removed = released.stream().filter(signature -> !current.contains(signature));
        Stream<Signature> demanded = current.stream()
                .filter(signature -> signature.isAbstractMethod() && !released.contains(signature))
                .filter(signature -> releasedTypes.contains(signature.type()));
        return Stream.concat(removed, demanded)
                .map(signature -> Changelog.nameOf(signature.type(), signature.member(), remaining))
                .toList();
    }

    private static Set<String> typesOf(Set<Signature> signatures) {
        return signatures.stream().map(Signature::type).collect(Collectors.toSet());
    }

    String text() {
        SortedSet<Signature> all = new TreeSet<>(released);
        all.addAll(current);
        StringBuilder text = new StringBuilder(HEADING + release + "\n");
        String type = "";
        for (Signature signature : all) {
            if (!signature.type().equals(type)) {
                type = signature.type();
                text.append(type).append('\n');
            }
            String mark = !current.contains(signature) ? "- " : !released.contains(signature) ? "+ " : "  ";
            text.append(mark).append(signature.text()).append('\n');
        }
        return text.toString();
    }
}
