package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.client.RaftClient;
import io.raftkit.server.Backups;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class UnfinishedIT extends ThreeHosts {
    @Test
    void onlyAnInterruptedRestoreIsTroubleAlsoAfterARestart() throws IOException {
        startWithHttpOnlyAtN1();
        way = "--client";
        create("a", 1, 2);
        add(1, "a");
        Path all = directory.resolve("all");
        succeeds(run("backup", all, "--all-groups"));
        succeeds(run("group", "remove", "a", "--yes"));
        try (RaftClient client = RaftClient.connect("n1=" + clients.get(0))) {
            var job = client.hosts().restoreGroups(Backups.groupsIn(all), 0).run(line -> {
                throw new CancellationException();
            });
            assertThat(job.handle((warnings, failure) -> failure).join()).isNotNull();
        }
        server(1).close();
        start(1);
        succeeds(run("group", "restore", all.resolve("a.raft"), "--group", "single", "--members", "n3"));

        fails(await("(?s)2 groups, 1 with trouble.*a has 1 of 2 voters.*group restore", "status", "--ignore-risks"));
        assertThat(succeeds(run("host", "replace", "n9"))).contains("group a: has 1 of 2 voters");
        assertThat(succeeds(run("group", "regrow", "--plan"))).contains("group a: add n2", "1 task");
        assertThat(succeeds(run("group", "restore", all, "--plan"))).contains("add n2, mark as finished");
        assertThat(fails(run("group", "regrow", "--keep", "b"))).contains("no group b");

        succeeds(run("group", "regrow", "--keep", "a"));
        succeeds(run("status", "--ignore-risks"));
        assertThat(data(1).resolve("growing")).isEmptyDirectory();
    }
}
