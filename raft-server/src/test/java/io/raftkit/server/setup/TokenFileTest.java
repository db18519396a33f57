package io.raftkit.server.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenFileTest {
    private static final String OLD = "0123456789abcdef-old";
    private static final String NEW = "0123456789#abcdef-new";

    @TempDir
    private Path directory;

    private Path write(String content) throws IOException {
        return Files.writeString(
                directory.resolve("tokens"), content.replace("OLD", OLD).replace("NEW", NEW));
    }

    private List<String> afterChangeTo(String content) throws IOException {
        TokenFile file = new TokenFile("adminTokenFile", write("OLD"));
        write(content);
        file.reload(Spelling.FLAGS);
        return file.tokens();
    }

    @Test
    void commentsAreNoTokens() throws IOException {
        Path file = write("\uFEFF#rotated-in-december\r\n  # OLD\r\n#OLD\r\n\r\nNEW\t# for the office\r\n");

        assertThat(new TokenFile("adminTokenFile", file).tokens()).containsExactly(NEW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"----------------", "=-=-=-=-=-=-=-=-=", "-----admins-----", "*** admins ***", "---"})
    void rulerIsNoToken(String ruler) throws IOException {
        assertThat(new TokenFile("adminTokenFile", write(ruler + "\nOLD")).tokens())
                .containsExactly(OLD);
        assertThat(afterChangeTo(ruler + "\nNEW")).containsExactly(NEW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"---0123456789abcdef", "0123456789abcdef===", "--0123456789abcdef--"})
    void tokenMayBeginOrEndWithPunctuation(String token) throws IOException {
        assertThat(afterChangeTo(token)).containsExactly(token);
    }

    @Test
    void emptyFileFailsTheStartAndSaysHowToHaveNoToken() throws IOException {
        Path file = write("");

        assertThatThrownBy(() -> new TokenFile("readTokenFile", file)).hasMessageContainingAll("is empty", "'# none'");
        assertThat(new TokenFile("readTokenFile", write("# none")).tokens()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"#OLD", "# OLD", "// OLD", "; OLD"})
    void tokenThatIsCommentedOutEnds(String line) throws IOException {
        assertThat(afterChangeTo(line)).isEmpty();
        assertThat(afterChangeTo(line + "\nNEW")).containsExactly(NEW);
    }

    @Test
    void slipInAnotherLineKeepsNoRemovedTokenInForce() throws IOException {
        assertThat(afterChangeTo("NEW\nshort")).containsExactly(NEW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "01234", "# managed by a script"})
    void halfWrittenFileKeepsTheTokens(String content) throws IOException {
        assertThat(afterChangeTo(content)).containsExactly(OLD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " \n", "revoked", "NEW alice", "# no token", "----------------"})
    void fileThatStaysWithoutATokenRevokes(String content) throws IOException {
        TokenFile file = new TokenFile("adminTokenFile", write("OLD"));
        write(content);

        for (int i = 0; i <= TokenFile.RELOADS_TO_SETTLE; i++) {
            assertThat(file.tokens()).containsExactly(OLD);
            file.reload(Spelling.FLAGS);
        }

        assertThat(file.tokens()).isEmpty();
    }

    @Test
    void serverStartsAfterItsLastTokenWasRevoked() throws IOException {
        assertThat(new TokenFile("readTokenFile", write("# OLD")).tokens()).isEmpty();
    }

    @Test
    void otherEncodingIsNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("tokens"), OLD, StandardCharsets.UTF_16);

        assertThatThrownBy(() -> new TokenFile("readTokenFile", file)).hasMessageContaining("UTF-16");
    }

    @Test
    void fileWhoseOnlyTokenLooksLikeACommentFailsTheStart() throws IOException {
        Path file = write("#OLD");

        assertThatThrownBy(() -> new TokenFile("adminTokenFile", file))
                .hasMessageContaining("if your token begins with #, replace it");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "${RAFTKIT_ADMIN_TOKEN}",
                "$RAFTKIT_ADMIN_TOKEN",
                "{{.Values.adminToken}}",
                "0123456789abcd\u00e9f"
            })
    void placeholderOrTextOutsideAsciiIsNoToken(String line) throws IOException {
        Path file = write(line);

        assertThatThrownBy(() -> new TokenFile("adminTokenFile", file)).hasMessageMatching(".*(variable|ASCII).*");
        assertThat(afterChangeTo(line + "\nNEW")).containsExactly(NEW);
    }

    @Test
    void fileThatStaysDeletedRevokes() throws IOException {
        Path path = write("OLD");
        TokenFile file = new TokenFile("adminTokenFile", path);
        Files.delete(path);
        for (int i = 0; i <= TokenFile.RELOADS_TO_SETTLE; i++) {
            assertThat(file.tokens()).containsExactly(OLD);
            file.reload(Spelling.FLAGS);
        }

        assertThat(file.tokens()).isEmpty();
        assertThat(file.risks()).anyMatch(risk -> risk.description().contains("cannot be read"));
    }
}
