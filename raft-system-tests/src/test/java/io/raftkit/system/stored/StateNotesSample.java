package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.damage.StateDamage;
import io.raftkit.error.DamagedStateException;
import java.nio.file.Path;

/** The files beside a state on disk: its last commit, and damage that a node has found. */
final class StateNotesSample implements Sample {
    private static final String DAMAGE = "a page could not be read";

    @Override
    public void write(Path directory) throws Exception {
        Path state = directory.resolve("state");
        try (MapDbSample.Counts counts = new MapDbSample.Counts(state);
                RaftNode node = Nodes.start(directory, counts)) {
            MapDbSample.countEachKey(node, 1);
            node.snapshot().join();
        }
        StateDamage damage = new StateDamage(state);
        damage.onDamage(() -> {});
        var _ = damage.found(new DamagedStateException(DAMAGE, null));
    }

    @Override
    public void check(Path directory) throws Exception {
        Path state = directory.resolve("state");
        assertThat(StateDamage.notedIn(state)).contains(DAMAGE);
        assertThat(new StateDamage(state).lastCommit()).isPresent();
        try (MapDbSample.Counts counts = new MapDbSample.Counts(state);
                RaftNode node = Nodes.start(directory, counts)) {
            MapDbSample.countEachKey(node, 2);
        }
        assertThat(StateDamage.notedIn(state))
                .as("the note, after the start has verified the state")
                .isEmpty();
    }
}
