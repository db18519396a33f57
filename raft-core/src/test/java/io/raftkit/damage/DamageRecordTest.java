package io.raftkit.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamageRecordTest {
    @Test
    void attemptsThatFailHalfwayDoNotUseUpTheLimit(@TempDir Path directory) throws IOException {
        DamageRecord record = new StateDamage(directory);
        Path file = Files.writeString(directory.resolve("pages"), "rows");
        for (int i = 0; i < DamageRecord.MAX_SET_ASIDE; i++) {
            assertThatIOException().isThrownBy(() -> record.keepAside(List.of(file, file)));
        }
        assertThat(directory.toFile().list()).containsExactly("pages");

        record.keepAside(List.of(file));
        assertThat(directory.resolve("damaged-1/pages")).hasContent("rows");
    }
}
