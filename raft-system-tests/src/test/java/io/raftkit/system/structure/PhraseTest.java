package io.raftkit.system.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.phrases.Phrase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Released servers and commands parse these words. */
class PhraseTest {
    @Test
    void noPhraseIsChangedOrAdded() {
        assertThat(Stream.of(Phrase.values()).map(each -> each.name() + "=" + each))
                .containsExactly(
                        "OUTVOTED= is outvoted, so it is not ready",
                        "MAY_NOT_JOIN= may not join: ",
                        "TOO_OLD= understands only ",
                        "NEVER_BOOTSTRAPS= with neverBootstrap ",
                        "PEER_OF_CLUSTER= belongs to cluster ",
                        "SERVER_OF_CLUSTER= belongs to the cluster ",
                        "NOT_EXPECTED=, not ",
                        "NEEDS_HTTPS=this port uses TLS: call it with https://",
                        "UNCOMMITTED=commands arrive faster than the links and disks commit them: send fewer",
                        "FILES_DELETED= was deleted or replaced while its log is open");
    }

    @Test
    void manualListsEachPhrase() throws IOException {
        String page = Files.readString(Path.of("../docs/internals/FORMATS.md"));

        assertThat(Phrase.values()).allMatch(each -> page.contains("| `\"" + each + "\"` |"));
    }
}
