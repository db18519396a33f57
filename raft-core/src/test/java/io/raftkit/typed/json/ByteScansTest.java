package io.raftkit.typed.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The scans read eight bytes at a time. Regular expressions are the model. */
class ByteScansTest {
    private static final String RARE = "\\\\\\\"\"udD[{.eE-\0\037 ]\200\237\333\334\377";
    private static final Pattern SURROGATE = Pattern.compile("\\\\u[dD]");
    private static final Pattern ESCAPE_OR_STRING = Pattern.compile("(?s)\\\\[^eE]?|\"(\\\\.?|[^\"\\\\])*+\"?");
    private static final Pattern FRACTION = Pattern.compile("\\.|[eE]-");

    @Test
    void scansFindTheirBytesAtEveryOffsetOfASlice() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            StringBuilder chars = new StringBuilder();
            random.ints(random.nextInt(30), 0, RARE.length() * (1 + i % 3))
                    .forEach(each -> chars.append(each < RARE.length() ? RARE.charAt(each) : 'x'));
            String text = chars.toString();
            Bytes json = Bytes.wrap(("\\" + text + "ud[\n.").getBytes(StandardCharsets.ISO_8859_1), 1, text.length());
            String outsideStrings = ESCAPE_OR_STRING.matcher(text).replaceAll("x");

            assertThat(new boolean[] {
                        ByteScans.hasEscapedSurrogate(json),
                        ByteScans.hasControlCharacter(json),
                        ByteScans.hasMoreBrackets(json, 1),
                        ByteScans.mayHaveFraction(json)
                    })
                    .as(text)
                    .containsExactly(
                            SURROGATE.matcher(text).find(),
                            text.chars().anyMatch(each -> each < ' '),
                            text.replaceAll("[^\\[{]", "").length() > 1,
                            FRACTION.matcher(outsideStrings).find());
        }
    }
}
