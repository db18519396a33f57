package io.raftkit.testkit.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.model.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Damages stored data without knowing its format: a test stores {@link #CONTENT}, whose random bytes can be found even
 * in the files of a database.
 */
final class MarkedBytes {
    static final Bytes CONTENT = random(256);

    private static final int MARK_BYTES = 16;
    private static final int MAX_FILE_BYTES = 128 << 20;

    private MarkedBytes() {}

    private static Bytes random(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Flips a bit in each copy of {@link #CONTENT} in a closed store. Skips the test if there is none. */
    static void damageIn(Path directory) throws IOException {
        boolean isFound = false;
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                isFound |= Files.size(file) <= MAX_FILE_BYTES && damage(file);
            }
        }
        assumeTrue(isFound, "the written bytes were not found in the directory, so test damage yourself");
    }

    private static boolean damage(Path file) throws IOException {
        byte[] mark = CONTENT.slice(CONTENT.length() / 2, MARK_BYTES).toByteArray();
        String intact = new String(mark, ISO_8859_1);
        String stored = Files.readString(file, ISO_8859_1);
        if (!stored.contains(intact)) {
            return false;
        }
        mark[0] ^= 1;
        Files.writeString(file, stored.replace(intact, new String(mark, ISO_8859_1)), ISO_8859_1);
        return true;
    }
}
