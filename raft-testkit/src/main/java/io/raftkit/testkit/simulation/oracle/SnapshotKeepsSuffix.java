package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.LogId;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;

/** A node whose log contains the last entry of a snapshot keeps the entries after it (Figure 13). */
final class SnapshotKeepsSuffix implements Observer {
    @Override
    public void reset(NodeView node, LogId lastIncluded) {
        LogImage log = node.log();
        long index = lastIncluded.index();
        if (index < log.last().index() && log.reaches(index) && log.idAt(index).equals(lastIncluded)) {
            throw new Violation(
                    "Snapshot Keeps Suffix",
                    node.id() + " replaces its log by a snapshot at " + lastIncluded
                            + ", although the log has that entry and goes on to " + log.last());
        }
    }
}
