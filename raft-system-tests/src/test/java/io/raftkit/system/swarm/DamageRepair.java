package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.system.swarm.BackupsAndRestores.Backup;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the {@link Operator} does about corrupt files: each step of the advice in turn. */
final class DamageRepair {
    /** A node gets so many rounds to repair its files, and as many after the advised restart. */
    static final int ROUNDS_TO_REPAIR = 24;

    private final Swarm swarm;
    private final Set<Replica> restarted = new HashSet<>();
    private @Nullable Backup advised;

    /** How often the operator has restarted a running node, as its advice says. */
    long restarts;

    DamageRepair(Swarm swarm) {
        this.swarm = swarm;
    }

    /** Acts on a node that has reported damage for {@code age} rounds. */
    void follow(Replica replica, RaftNode node, int age) {
        if (age % ROUNDS_TO_REPAIR == 0 && !swarm.hasFaults() && isBeyondRepair(replica)) {
            restoreUnlessFirstRestart(replica, node.risks().toString());
            restarts++;
            swarm.restart(replica.machine);
        }
        replica.ofSnapshot.removeFilesSetAside();
        replica.ofState.removeFilesSetAside();
    }

    /** Acts on a node that has stopped or refused to start. The operator starts it afterwards. */
    void followStop(Replica replica, String advice) {
        if (isBeyondRepair(replica)
                || (advice.contains("give this server empty directories") && !replica.group.empty(replica.id()))) {
            restoreUnlessFirstRestart(replica, advice);
        }
    }

    private void restoreUnlessFirstRestart(Replica replica, String advice) {
        if (!swarm.hasFaults() && !restarted.add(replica)) {
            restarted.remove(replica);
            needsBackup(replica, advice);
        }
    }

    boolean isBeyondRepair(Replica replica) {
        return replica.isCorrupt()
                && swarm.members(replica.group).stream()
                        .filter(peer -> !peer.isCorrupt())
                        .flatMap(peer -> peer.node().stream())
                        .noneMatch(node -> node.health().isReady());
    }

    /** A restore would end the history that the oracles check, so it waits for the end of the run. */
    private void needsBackup(Replica replica, String advice) {
        replica.group.expect(
                swarm.exempts(Exemption.NO_INTACT_COPY, advice.contains("restore a backup")),
                Operator.NO_DEAD_END,
                () -> "only a backup can repair " + replica + ", but it says: " + advice);
        swarm.world().note("no other member can replace the corrupt files of " + replica + ", so the simulation does");
        if (replica.backup != null) {
            advised = new Backup(replica.group, replica.backup.snapshot(), replica.backup.state());
        }
        replica.ofSnapshot.replaced();
        replica.ofState.replaced();
    }

    void restoreAdvisedBackup() {
        if (advised != null) {
            BackupsAndRestores.restore(swarm, advised, 1);
        }
    }
}
