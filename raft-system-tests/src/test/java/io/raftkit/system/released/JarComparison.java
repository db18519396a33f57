package io.raftkit.system.released;

import static japicmp.model.JApiCompatibilityChangeType.FIELD_REMOVED_IN_SUPERCLASS;
import static japicmp.model.JApiCompatibilityChangeType.METHOD_REMOVED_IN_SUPERCLASS;

import io.raftkit.system.structure.Boundaries;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the API in two jars by the rules of the language, of which {@link ApiListing} knows only two. */
final class JarComparison {
    private static final Set<JApiCompatibilityChangeType> INHERITED =
            Set.of(METHOD_REMOVED_IN_SUPERCLASS, FIELD_REMOVED_IN_SUPERCLASS);

    private final Options options = Options.newDefault();
    private final List<JApiClass> types;
    private final Set<String> remaining;

    JarComparison(Path released, Path current) {
        options.setIgnoreMissingClasses(true); // those of libraries
        options.setOutputOnlyModifications(true);
        types = new ArrayList<>(new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                .compare(
                        new JApiCmpArchive(released.toFile(), "released"),
                        new JApiCmpArchive(current.toFile(), "current")));
        types.removeIf(type -> type.getOldClass().isEmpty() || !Boundaries.isApi(type.getFullyQualifiedName()));
        remaining = types.stream()
                .filter(type -> type.getNewClass().isPresent())
                .map(JApiClass::getFullyQualifiedName)
                .collect(Collectors.toSet());
        new OutputFilter(options).filter(types); // drops the members that users cannot call
        types.removeIf(JarComparison::isCompatible);
    }

    /** The number of types of the API that both jars have. */
    int comparedTypes() {
        return remaining.size();
    }

    /** The {@linkplain Changelog#nameOf names} of the changes after which a program may not link or compile. */
    List<String> breaks() {
        return types.stream()
                .flatMap(type -> brokenMembers(type)
                        .map(member -> Changelog.nameOf(type.getFullyQualifiedName(), member, remaining)))
                .toList();
    }

    private Stream<String> brokenMembers(JApiClass type) {
        List<String> members = new ArrayList<>();
        incompatible(type.getMethods()).forEach(method -> members.add(method.getName()));
        incompatible(type.getFields()).forEach(field -> members.add(field.getName()));
        incompatible(type.getConstructors()).forEach(constructor -> members.add("new"));
        // A class is also incompatible if its superclass is. That change has a name of its own if it is in the API.
        boolean inheritsFromApi = type.getSuperclass()
                .getNewSuperclassName()
                .filter(remaining::contains)
                .isPresent();
        boolean isDeclarationBroken = Stream.<JApiCompatibility>concat(
                        Stream.of(type, type.getSuperclass()), type.getInterfaces().stream())
                .flatMap(part -> part.getCompatibilityChanges().stream())
                .filter(change -> !inheritsFromApi || !INHERITED.contains(change.getType()))
                .anyMatch(change -> !change.isBinaryCompatible() || !change.isSourceCompatible());
        if (isDeclarationBroken || (members.isEmpty() && !inheritsFromApi)) {
            members.add("");
        }
        return members.stream();
    }

    private static <T extends JApiCompatibility> Stream<T> incompatible(List<T> parts) {
        return parts.stream().filter(part -> !isCompatible(part));
    }

    private static boolean isCompatible(JApiCompatibility part) {
        return part.isBinaryCompatible() && part.isSourceCompatible();
    }

    /** The report of japicmp on the types that have such changes. */
    String report() {
        return types.isEmpty() ? "" : new StdoutOutputGenerator(options, types).generate();
    }
}
