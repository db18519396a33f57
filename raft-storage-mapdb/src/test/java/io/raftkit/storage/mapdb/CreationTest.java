package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.HostsOnFiles.endpoints;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.error.StorageException;
import io.raftkit.testkit.files.CrashFileSystem;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CreationTest {
    private static void create(RaftHost host, String group) {
        host.group(group).members(endpoints("n1", "n2")).start();
    }

    @Test
    void aCreationTakesTwoSyncs() {
        CrashFileSystem files = CrashFileSystem.create();
        RaftHost host = new HostsOnFiles(files).builder("n1").start();
        create(host, "a");
        long before = files.syncs();

        create(host, "b");

        assertThat(files.syncs() - before).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReportedCreationSurvivesAPowerFailureAndAnyOtherIsWholeOrUndone(boolean hasLinks) {
        boolean isReported = false;
        for (int changes = 0; !isReported; changes++) {
            CrashFileSystem files = hasLinks ? CrashFileSystem.create() : CrashFileSystem.likeWindows();
            HostsOnFiles before = new HostsOnFiles(files);
            RaftHost host = before.builder("n1").start();
            create(host, "a");
            files.powerOffAfter(changes);
            try {
                create(host, "b");
                isReported = true;
                before.powerOff(host::close);
                files.crashKeepingNothing();
            } catch (StorageException e) {
                before.powerOff(host::close);
                files.crash(new SplittableRandom(changes));
            }

            HostsOnFiles after = new HostsOnFiles(files);
            RaftHost restarted = after.builder("n1").start();
            RaftHost other = after.builder("n2").start();
            restarted.stored().forEach(group -> create(other, group.value()));
            after.pass(5);
            assertThat(other.nodes().values())
                    .hasSizeBetween(isReported ? 2 : 1, 2)
                    .allMatch(node -> node.status().leader() != null);
        }
    }
}
