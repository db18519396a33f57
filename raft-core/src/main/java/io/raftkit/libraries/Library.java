package io.raftkit.libraries;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A library whose version the application chooses. docs/reference/COMPATIBILITY.md has the same ranges.
 *
 * <p>A version is never refused by its number, which repackaged jars lose or misstate. Instead, code uses the library,
 * and asks {@link #explain} if that ends in a {@link LinkageError}.
 */
public enum Library {
    PROTOBUF(
            "protobuf-java",
            "3.25 to 4.37, except 4.26.0 to 4.27.3",
            "com.google.protobuf.",
            "protobuf-java CodedInputStream"),
    NETTY(
            "Netty",
            "4.1.100 to 4.2, all jars of the same line",
            "io.netty.",
            "netty-common util.AttributeKey",
            "netty-buffer buffer.ByteBuf",
            "netty-transport channel.Channel",
            "netty-resolver resolver.AddressResolver",
            "netty-handler handler.ssl.SslHandler"),
    DAGGER("Dagger", "2.50 to 2.61", "dagger.", "dagger Lazy"),
    ZSTD("zstd-jni", "1.5.5 to 1.6.0", "com.github.luben.zstd.", "zstd-jni Zstd"),
    MAPDB("MapDB", "3.1.0", "org.mapdb.", "mapdb DB", "elsa elsa.ElsaMaker"),
    KOTLIN("kotlin-stdlib", "1.9 to 2.5", "kotlin.", "kotlin-stdlib Unit"),
    GUAVA("Guava", "31 to 33", "com.google.common.", "guava cache.Cache"),
    ECLIPSE_COLLECTIONS(
            "Eclipse Collections",
            "10.4 to 13",
            "org.eclipse.collections.",
            "eclipse-collections-api api.LongIterable",
            "eclipse-collections impl.Counter");

    /** Limits how many causes of an exception are inspected, because they may form a cycle. */
    private static final int MAX_CAUSES = 16;

    private final String title;
    private final String range;
    private final String packagePrefix;

    @SuppressWarnings("ImmutableEnumChecker") // an immutable list of records
    private final List<Jar> jars;

    /** Each of {@code jars} is the name of an artifact, a space, and one of its classes without the prefix. */
    Library(String title, String range, String packagePrefix, String... jars) {
        this.title = title;
        this.range = range;
        this.packagePrefix = packagePrefix;
        this.jars = Stream.of(jars)
                .map(jar -> jar.split(" ", 2))
                .map(words -> new Jar(words[0], packagePrefix + words[1]))
                .toList();
    }

    /** Whether {@code failure} or one of its causes is a {@link LinkageError}, which no retry can fix. */
    public static boolean isLinkageError(Throwable failure) {
        return !linkageErrorAndCauses(failure).isEmpty();
    }

    /**
     * Names the library that has caused a {@link LinkageError}, with the versions found and needed. Empty if
     * {@code failure} has another cause.
     */
    public static Optional<String> explain(Throwable failure) {
        List<Throwable> errors = linkageErrorAndCauses(failure);
        // Look for the library's package in the error messages, which usually name the missing class or method. Failing
        // that, look at the classes that threw the errors.
        return Stream.concat(
                        errors.stream().map(error -> String.valueOf(error.getMessage())),
                        errors.stream().flatMap(error -> thrower(error).stream()))
                .flatMap(text -> Stream.of(values()).filter(library -> library.isNamedIn(text)))
                .findFirst()
                .map(library -> library.title + " does not fit: " + library.versions() + " ("
                        + firstLine(errors.getFirst()) + "). See docs/reference/COMPATIBILITY.md of RaftKit");
    }

    private static List<Throwable> linkageErrorAndCauses(Throwable failure) {
        List<Throwable> errors = new ArrayList<>();
        Throwable next = failure;
        for (int i = 0; i < MAX_CAUSES && next != null; i++, next = next.getCause()) {
            if (next instanceof LinkageError || !errors.isEmpty()) {
                errors.add(next);
            }
        }
        return errors;
    }

    private static Optional<String> thrower(Throwable error) {
        return Stream.of(error.getStackTrace())
                .map(StackTraceElement::getClassName)
                .filter(name -> !name.startsWith("java.") && !name.startsWith("jdk."))
                .findFirst();
    }

    private static String firstLine(Throwable error) {
        return error.toString().lines().findFirst().orElse("");
    }

    private boolean isNamedIn(String text) {
        return Stream.of(text.replace('/', '.').split("[^\\w.]+", -1)).anyMatch(name -> name.startsWith(packagePrefix));
    }

    /**
     * Returns advice to append to a message about a missing library: add these optional modules with
     * {@code --add-modules}, because the JVM does not load them by itself. Empty if RaftKit runs on the class path.
     */
    public static String flagFor(String modules) {
        return Library.class.getModule().isNamed()
                ? ". On the module path, start Java with --add-modules " + modules + ", or require that in your module"
                : "";
    }

    /**
     * The reason and cure if the JVM has denied a library its native code; empty if {@code failure} has another cause.
     *
     * @param module the library's module, for the advice on the module path
     */
    public static Optional<String> explainDenial(Throwable failure, String module) {
        // After the first attempt, only the message of a class's failed initialization names the exception.
        boolean isDenied = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(each -> each.toString().contains(IllegalCallerException.class.getName()));
        String allowed = Library.class.getModule().isNamed() ? module : "ALL-UNNAMED";
        return isDenied
                ? Optional.of("the JVM denies native access: start Java with --enable-native-access=" + allowed)
                : Optional.empty();
    }

    /** The versions that were found, and those that are needed. */
    public String versions() {
        return "found " + jars.stream().map(Jar::describe).collect(Collectors.joining(", ")) + "; RaftKit needs "
                + title + " " + range;
    }

    /** The library's name in the manual. */
    public String title() {
        return title;
    }

    /** The supported versions, in the words of the manual. */
    public String range() {
        return range;
    }
}
