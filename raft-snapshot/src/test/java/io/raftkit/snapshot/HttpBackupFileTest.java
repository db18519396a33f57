package io.raftkit.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkit.backup.BackupPiece;
import io.raftkit.model.Bytes;
import io.raftkit.model.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The samples were saved with {@code curl -X POST} from the example server of each release, which held one pair. */
class HttpBackupFileTest {
    private final ByteArrayOutputStream answer = new ByteArrayOutputStream();
    private final Path file;

    HttpBackupFileTest(@TempDir Path directory) {
        file = directory.resolve("backup.raft");
    }

    private static Path sample(String release) {
        return Path.of("src/test/resources/http-backups", release + ".bin");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0"})
    void answerOfAReleaseIsReadUnlessItIsTruncated(String release) throws IOException {
        Path sample = sample(release);

        assertThat(SnapshotArchive.copy(sample, file, done -> {})).isEqualTo(SnapshotArchive.describe(sample));

        assertThat(state()).contains("greeting", "hello");
        assertThat(SnapshotArchive.origin(file).isEmpty()).isEqualTo(release.equals("0.3.0"));
        assertRefusedAtOtherLengths(Files.readAllBytes(sample));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "abc"})
    void stateMayHaveAnyNumberOfPieces(String state) throws IOException {
        announce(state);
        for (int at = 0; at < state.length(); at++) {
            send(BackupPiece.STATE, Bytes.utf8(state.substring(at, at + 1)));
        }

        assertThat(state()).isEqualTo(state);
        assertRefusedAtOtherLengths(answer.toByteArray());
    }

    @Test
    void changedStateIsRefused() throws IOException {
        announce("abc");
        send(BackupPiece.STATE, Bytes.utf8("abd"));

        assertThatIOException().isThrownBy(() -> SnapshotArchive.verify(file, done -> {}));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedBackupIsRefusedWithTheReasonOfTheServer(boolean hasBegun) throws IOException {
        if (hasBegun) {
            announce("abc");
        }
        send(BackupPiece.FAILURE, Bytes.utf8("EIO"));

        assertThatIOException().isThrownBy(() -> SnapshotArchive.describe(file)).withMessageEndingWith("EIO");
    }

    private void announce(String state) throws IOException {
        CRC32C crc = new CRC32C();
        Bytes.utf8(state).update(crc);
        Snapshot any = SnapshotArchive.describe(sample("0.5.0"));
        send(BackupPiece.WAITING, Bytes.EMPTY);
        send(BackupPiece.DESCRIPTION, new Snapshot(any.metadata(), state.length(), (int) crc.getValue()).encode());
    }

    private void send(byte type, Bytes content) throws IOException {
        new DataOutputStream(answer).writeInt(1 + content.length());
        answer.write(type);
        content.writeTo(answer);
        Files.write(file, answer.toByteArray());
    }

    private String state() throws IOException {
        try (InputStream state = SnapshotArchive.open(file)) {
            return Bytes.wrap(state.readAllBytes()).toUtf8();
        }
    }

    private void assertRefusedAtOtherLengths(byte[] whole) throws IOException {
        for (int length = 0; length <= whole.length + 1; length++) {
            if (length != whole.length) {
                Files.delete(file);
                Files.write(file, Arrays.copyOf(whole, length));
                assertThatIOException()
                        .as("%d bytes", length)
                        .isThrownBy(() -> SnapshotArchive.describe(file))
                        .withMessageContaining(file.toString());
                assertThatIOException().as("%d bytes", length).isThrownBy(this::state);
            }
        }
    }
}
