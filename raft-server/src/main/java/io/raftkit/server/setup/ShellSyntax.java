package io.raftkit.server.setup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds quotes, {@code ~} and variables in a path. A shell expands them; properties and env files do not. */
final class ShellSyntax {
    private static final Pattern UNEXPANDED = Pattern.compile(
            "[\"'`\u201C\u2018].*|.*\"|~\\w*|.*\\$[{(].*|\\$[A-Za-z_]\\w*|.*[-_.]\\$[A-Z_]+|.*%[A-Za-z_]{3,}%.*");

    private ShellSyntax() {}

    /**
     * The first path element with unexpanded shell syntax, if the path does not exist yet. Existing parents of an
     * absolute path are assumed to be intended.
     */
    static Optional<String> inNew(Path path) {
        String found = null;
        if (!Files.exists(path)) {
            for (Path part = path;
                    part != null && !(part.isAbsolute() && Files.exists(part));
                    part = part.getParent()) {
                String name = String.valueOf(part.getFileName());
                found = UNEXPANDED.matcher(name).matches() ? name : found;
            }
        }
        return Optional.ofNullable(found);
    }
}
