package io.raftkit.system.released;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.Source;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.raftkit.system.structure.Boundaries;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;

/**
 * Finds the tests of a release's API. These are the tests that a user could have written, and the other tests in the
 * packages of the API, as long as this build has the internal parts with which they set up their cases.
 */
final class ApiTests {
    /** Their flags and routes are API. */
    private static final Set<String> PROGRAMS = Set.of("io.raftkit.cli.Main", "io.raftkit.examples.Main");

    private final JavaClasses released;
    private final JavaClasses current = classes(Build.CURRENT, "classes");
    private final Set<String> leftOut = new TreeSet<>();

    ApiTests(Build release) {
        released = classes(release, "classes", "test-classes");
    }

    List<String> of(String module) {
        return released.stream()
                .filter(type -> isIn("/" + module + "/target/test-classes/", type))
                .filter(type -> type.isTopLevelClass() && type.getName().matches(".*(Test|IT)"))
                .filter(this::testsApi)
                .map(JavaClass::getName)
                .sorted()
                .toList();
    }

    /** The tests that {@link #of} has left out so far, because they use internal parts that have changed. */
    Set<String> leftOut() {
        return leftOut;
    }

    /** Whether the class has one of these tags, which are separated by {@code |}. */
    boolean isTagged(String test, String tags) {
        JavaClass type = released.get(test);
        Stream<Tag> repeated = type.tryGetAnnotationOfType(Tags.class).stream().flatMap(all -> Stream.of(all.value()));
        return Stream.concat(type.tryGetAnnotationOfType(Tag.class).stream(), repeated)
                .anyMatch(tag -> tag.value().matches(tags));
    }

    /** The source files of a test and of its fixtures. */
    List<Path> sourcesOf(String test) {
        Set<JavaClass> used = new HashSet<>();
        collect(released.get(test), used);
        return used.stream()
                .filter(ApiTests::isOfTests)
                .map(ApiTests::sourceOf)
                .distinct()
                .toList();
    }

    private static Path sourceOf(JavaClass type) {
        Source compiled = type.getSource().orElseThrow();
        URI moved = URI.create(compiled.getUri().toString().replace("/target/test-classes/", "/src/test/java/"));
        return Path.of(moved).resolveSibling(compiled.getFileName().orElseThrow());
    }

    private boolean testsApi(JavaClass test) {
        Set<JavaClass> used = new HashSet<>();
        collect(test, used);
        List<JavaClass> types = used.stream().filter(this::isInternal).toList();
        List<? extends JavaMember> members = used.stream()
                .filter(ApiTests::isOfTests)
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .flatMap(access -> access.getTarget().resolveMember().stream())
                .filter(member ->
                        isInternal(member.getOwner()) || (isOfProduct(member.getOwner()) && !isVisible(member)))
                .toList();
        if (types.isEmpty() && members.isEmpty()) {
            return true;
        }
        if (!Boundaries.isApi(test.getName())) {
            return false;
        }
        boolean links = types.stream().allMatch(type -> current.contain(type.getName()))
                && members.stream().allMatch(this::stillExists);
        if (!links) {
            leftOut.add(test.getName());
        }
        return links;
    }

    /** Adds a type and, if it is a test or a fixture, all that it uses. */
    private static void collect(JavaClass type, Set<JavaClass> used) {
        if (used.add(type) && isOfTests(type)) {
            type.getPackage().getClasses().stream()
                    .filter(other -> other.getName().startsWith(type.getName() + "$"))
                    .forEach(nested -> collect(nested, used));
            type.getDirectDependenciesFromSelf()
                    .forEach(dependency -> collect(dependency.getTargetClass().getBaseComponentType(), used));
        }
    }

    private boolean stillExists(JavaMember member) {
        String owner = member.getOwner().getName();
        return current.contain(owner)
                && current.get(owner).getAllMembers().stream()
                        .anyMatch(other -> other.getName().equals(member.getName())
                                && other.getDescriptor().equals(member.getDescriptor()));
    }

    private boolean isInternal(JavaClass type) {
        boolean isApi = PROGRAMS.contains(type.getName()) || (Boundaries.isApi(type.getName()) && isVisible(type));
        return isOfProduct(type) && !isApi;
    }

    private boolean isOfProduct(JavaClass type) {
        return released.contain(type.getName()) && !isOfTests(type);
    }

    private static JavaClasses classes(Build build, String... directories) {
        return new ClassFileImporter()
                .importPaths(build.modules().stream()
                        .flatMap(module -> Stream.of(directories).map(build.target(module)::resolve))
                        .toList());
    }

    private static boolean isVisible(HasModifiers declaration) {
        return declaration.getModifiers().contains(JavaModifier.PUBLIC)
                || declaration.getModifiers().contains(JavaModifier.PROTECTED);
    }

    private static boolean isOfTests(JavaClass type) {
        return isIn("/target/test-classes/", type);
    }

    private static boolean isIn(String directory, JavaClass type) {
        return type.getSource()
                .filter(source -> source.getUri().toString().contains(directory))
                .isPresent();
    }
}
