package io.raftkit.libraries;

import java.net.URL;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One artifact of a library.
 *
 * @param artifact its name in Maven
 * @param className one of its classes, which is never loaded
 */
record Jar(String artifact, String className) {
    /** The artifact with its version, or else with the URL of its classes; "no" and its name if it is missing. */
    String describe() {
        String file = className.replace('.', '/') + ".class";
        ClassLoader loader = Jar.class.getClassLoader();
        URL found = loader == null ? ClassLoader.getSystemResource(file) : loader.getResource(file);
        return found == null ? "no " + artifact : describe(found.toString().replace(file, ""));
    }

    /**
     * Describes the artifact found at {@code location}. Takes the version from the jar's file name, where Maven, Gradle
     * and Spring Boot all keep it.
     */
    String describe(String location) {
        Matcher version = Pattern.compile(Pattern.quote(artifact) + "-(\\d[^/!]*)\\.jar!/$")
                .matcher(location);
        return version.find() ? artifact + " " + version.group(1) : artifact + " of unknown version in " + location;
    }
}
