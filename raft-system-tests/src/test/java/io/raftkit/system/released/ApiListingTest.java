package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The API is listed in a file, so that each addition shows in a diff, and no released line is lost. */
class ApiListingTest {
    private static final Path FILE = Path.of("released/api.txt");

    private static final ApiListing PORT = ApiListing.parse("""
            a.Port
              0.1.0 abstract void send()
              0.2.0 default void flush()
            """);

    private static final Signature SEND = new Signature("a.Port", "abstract void send()");

    @Test
    void apiIsTheListedOneAndKeepsEveryReleasedSignature() throws IOException {
        ApiListing listed = ApiListing.parse(Files.readString(FILE));
        Set<Signature> actual = Signatures.of(Build.CURRENT);
        List<String> releases = Release.all().stream().map(Release::version).toList();

        assertThat(listed.breaks(actual, releases))
                .as("deprecate, do not remove. If a change is compatible, edit %s and run .ci/run releases", FILE)
                .isEmpty();
        if (Boolean.getBoolean("raftkit.rewrite")) {
            listed = listed.updated(actual, Build.CURRENT.version().replace("-SNAPSHOT", ""));
            Files.writeString(FILE, listed.text());
        }
        Set<Signature> known = listed.since().keySet();
        assertThat(actual.stream().filter(signature -> !known.contains(signature)))
                .as("new API. If users need it, list it with -Dtest=ApiListingTest -Draftkit.rewrite=true")
                .isEmpty();
        assertThat(known.stream().filter(signature -> !actual.contains(signature)))
                .as("unreleased API that is gone. Run -Dtest=ApiListingTest -Draftkit.rewrite=true")
                .isEmpty();
    }

    @Test
    void methodMayBeRemovedOnlyBeforeItsRelease() {
        assertThat(PORT.breaks(Set.of(SEND), List.of("0.1.0"))).isEmpty();
        assertThat(PORT.breaks(Set.of(SEND), List.of("0.1.0", "0.2.0")))
                .containsExactly("removed or changed, in the API since 0.2.0: a.Port: default void flush()");
    }

    @Test
    void onlyNewTypesMayHaveNewAbstractMethods() {
        Set<Signature> actual = Set.of(
                SEND, new Signature("a.Port", "abstract void stop()"), new Signature("a.New", "abstract void stop()"));

        assertThat(PORT.breaks(actual, List.of("0.1.0")))
                .containsExactly("new, and without a default: a.Port: abstract void stop()");
    }
}
