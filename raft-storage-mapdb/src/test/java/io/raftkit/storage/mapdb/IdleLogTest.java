package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.DamagedLogException;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An open log marks its last batch, and finds damage before the next start does. */
class IdleLogTest {
    private static final GroupId GROUP = GroupId.DEFAULT;

    private final SharedHarness host = new SharedHarness(4096);

    private LogStore open() {
        LogStore log = MapDbLogStore.open(
                host.directory,
                MapDbOptions.defaults().withSegmentBytes(4096).withVolumes(new PathVolumes(host.directory)));
        log.recover(new LogStore.Context(GROUP, Harness.N1, host.loop));
        return log;
    }

    private void append(LogStore log, long from, long to) {
        for (long index = from; index <= to; index++) {
            var _ = log.write(LogWrite.append(Harness.entries(1, index, index)));
            host.loop.runAll();
        }
    }

    private Path flipEntry(long index) {
        for (Path file : host.segments()) {
            int at = new String(Harness.bytes(file).toByteArray(), StandardCharsets.ISO_8859_1)
                    .indexOf("value " + index + " of");
            if (at >= 0) {
                host.files.flip(file, 8L * at);
                return file;
            }
        }
        throw new AssertionError("no segment has entry " + index);
    }

    /** Leaves the files as they are while the log is open. */
    private void kill(Runnable close) {
        Map<String, Bytes> content = Harness.content(host.directory);
        close.run();
        Harness.restore(host.directory, content);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLastBatchOfAnIdleLogIsNoTornWrite(boolean isFormat2) {
        if (!isFormat2) {
            OldFormats.EMPTY_LOG.copyTo(host.directory);
        }
        LogStore log = open();
        append(log, 1, 1);
        host.loop.passTime();
        append(log, 2, 2);
        host.loop.passTime();
        assertThat(host.loop.timers()).isZero();
        assertThat(log.read(0, 2, Long.MAX_VALUE)).isEqualTo(Harness.entries(1, 1, 2));
        kill(log::close);
        flipEntry(2);

        assertThatThrownBy(() -> open()).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void aBatchThatRecoveryHasFoundIsMarkedToo() {
        LogStore log = open();
        append(log, 1, 2);
        kill(log::close);
        LogStore again = open();
        host.loop.passTime();
        kill(again::close);
        flipEntry(2);

        assertThatThrownBy(() -> open()).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void theLastBatchOfAnIdleHostIsNoTornWrite() {
        append(host.start().create(GROUP).store(), 1, 2);
        host.loop.passTime();
        assertThat(host.loop.timers()).isZero();
        kill(host.log()::close);
        flipEntry(2);

        assertThatThrownBy(host::start).isInstanceOf(DamagedLogException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void damageInAnOpenLogLastsUntilItsSegmentIsCompactedAndSetAside(boolean isShared) throws IOException {
        LogStore log = isShared ? host.start().create(GROUP).store() : open();
        Verifier verifier = Verifiable.of(log);
        append(log, 1, 5);
        assertThat(verifier.verify()).isEmpty();

        Path file = flipEntry(3);
        assertThat(verifier.verify().orElseThrow()).contains(file.toString());
        append(log, 6, 6);
        log.compact(new LogId(1, 6));
        host.loop.runAll();

        assertThat(verifier.verify()).isEmpty();
        assertThat(verifier.setAside().get(0).resolve(file.getFileName())).exists();
        if (isShared) {
            host.log().close();
            host.start().log().close();
        } else {
            log.close();
            open().close();
        }
    }
}
