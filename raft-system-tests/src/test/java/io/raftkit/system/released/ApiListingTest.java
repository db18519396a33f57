package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The API is listed in a file, so that each change shows in a diff, and the changelog names each removal. */
class ApiListingTest {
    private static final Path FILE = Path.of("released/api.txt");

    private static final String PORT = """
        release 1.0.0
        a.Port
          interface Port
        + abstract void stop()
        - default <T> List<T> drain(Class<T>) throws IOException
          default void flush()
        + default void pause()
        - static final int LIMIT
        a.Port$Context
          final class Port$Context
        - Port$Context(int)
        a.Queue
        + interface Queue
        + abstract void clear()
        a.Traffic
        - final class Traffic
        - long bytes()
        a.Traffic$Kind
        - final class Traffic$Kind
        """;

    @Test
    void apiIsTheListedOneAndTheChangelogNamesWhatBreaksTheLastRelease() throws IOException {
        ApiListing listed = ApiListing.parse(Files.readString(FILE));
        ApiListing actual = listed.updated(Release.last(), Signatures.of(Build.CURRENT));

        assertThat(Changelog.read().lacks(actual.breaks()))
                .as("%s. If a change is compatible, edit its line in %s", Changelog.ADVICE, FILE)
                .isEmpty();
        if (Boolean.getBoolean("raftkit.rewrite")) {
            Files.writeString(FILE, actual.text());
        }
        assertThat(FILE)
                .as("the API. If users need its changes, list them with -Dtest=ApiListingTest -Draftkit.rewrite=true")
                .hasContent(actual.text());
    }

    @Test
    void removalsAndNewAbstractMethodsOfReleasedTypesNeedTheChangelog() {
        assertThat(lackingIn("## 1.1.0\n"))
                .containsExactly("Port.LIMIT", "Port.drain", "Port.stop", "Traffic", "new Port.Context");
    }

    @Test
    void changesThatTheNewestSectionNamesAreAllowed() {
        assertThat(lackingIn("""
            ## 1.1.0
            - `Port.LIMIT`, `Port.drain(Class)`, `a.Traffic` and `new
              Port.Context(int)` are gone.
            ### Adapters
            - Implement `Port.stop()`.
            """)).isEmpty();
    }

    @Test
    void similarNamesProseAndOlderSectionsAllowNothing() {
        assertThat(lackingIn("""
            `Port.LIMIT`
            ## 1.1.0
            - `Port`, `drain`, `Port.drainAll`, `OtherPort.stop`, `Port.Context`, `Traffic.bytes`,
              `count(Traffic)` and Port.stop.
            ## 1.0.0
            - `Port.drain`, `Traffic`
            """)).isEqualTo(lackingIn("## 1.1.0\n"));
    }

    @Test
    void methodStandsForThatOfNestedTypes() {
        assertThat(Changelog.parse("## 1.1.0\n`Port.stop`").lacks(List.of("Port.Context.stop", "Port.Context.drain")))
                .containsExactly("Port.Context.drain");
    }

    @Test
    void rewrittenListingRemembersWhatWasRemoved() {
        ApiListing listed = ApiListing.parse(PORT);

        assertThat(listed.updated(listed.release(), listed.current()).text()).isEqualTo(PORT);
    }

    @Test
    void additionMayBeRemovedOnlyBeforeItsRelease() {
        ApiListing listed = ApiListing.parse("release 1.0.0\na.Port\n  interface Port\n+ default void pause()\n");
        Set<Signature> withoutPause = listed.released();

        assertThat(listed.updated(new Release("1.0.0"), withoutPause).breaks()).isEmpty();
        assertThat(listed.updated(new Release("1.1.0"), withoutPause).breaks()).containsExactly("Port.pause");
    }

    private static List<String> lackingIn(String changelog) {
        return Changelog.parse(changelog).lacks(ApiListing.parse(PORT).breaks());
    }
}
