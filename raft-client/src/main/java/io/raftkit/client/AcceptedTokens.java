package io.raftkit.client;

import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The tokens that a {@link ClientPort} accepts. A set holds several tokens during a rotation, and is empty if no client
 * may have that permission. If all sets are empty, every client is refused, unless the server also has token files.
 *
 * @param toRead these allow queries, events and the status of servers
 * @param toWrite these also allow sessions
 * @param toAdminister these also allow changes of the members and the leader, and snapshots
 */
public record AcceptedTokens(Set<String> toRead, Set<String> toWrite, Set<String> toAdminister) {
    private static final int MIN_CHARACTERS = 16;

    /**
     * Checks the tokens.
     *
     * @throws IllegalArgumentException if a token has fewer than 16 characters or one outside ASCII, or is in two of the sets
     */
    public AcceptedTokens {
        toRead = checked(toRead);
        toWrite = checked(toWrite);
        toAdminister = checked(toAdminister);
        if (!Collections.disjoint(toRead, toWrite)
                || !Collections.disjoint(toRead, toAdminister)
                || !Collections.disjoint(toWrite, toAdminister)) {
            throw new IllegalArgumentException(
                    "the tokens must differ: a token may be in only one of toRead, toWrite and toAdminister");
        }
    }

    private static Set<String> checked(Set<String> tokens) {
        if (tokens.stream().anyMatch(token -> token.strip().length() < MIN_CHARACTERS)) {
            throw new IllegalArgumentException("a token must have at least " + MIN_CHARACTERS
                    + " characters, for instance the output of 'openssl rand -hex 32'");
        }
        if (tokens.stream().anyMatch(token -> token.chars().anyMatch(each -> each > '~'))) {
            throw new IllegalArgumentException("a token must be in ASCII, because HTTP headers carry nothing else");
        }
        return tokens.stream().map(String::strip).collect(Collectors.toUnmodifiableSet());
    }

    /** Omits the tokens. */
    @Override
    public String toString() {
        return "tokens: " + toRead.size() + " to read, " + toWrite.size() + " to write, " + toAdminister.size()
                + " to administer";
    }
}
