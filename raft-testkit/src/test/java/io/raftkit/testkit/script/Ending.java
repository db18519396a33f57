package io.raftkit.testkit.script;

import io.raftkit.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Ends the faults of an explored run, first for a smallest majority, and checks what must follow.
 *
 * @param seed decides which majority, and when the delayed messages arrive
 * @param survivors the names of servers that belong to it in any case
 * @param othersHang whether the other servers stay connected with hung disks, instead of being cut off
 * @param isThorough whether all servers must then converge, which takes many steps
 */
record Ending(long seed, List<String> survivors, boolean othersHang, boolean isThorough) {
    void play(ExploredCluster explored) {
        explored.beginBlock();
        explored.command("heal");
        List<ScriptedServer> crashed = explored.servers(server -> !server.isUp());
        if (!crashed.isEmpty()) {
            explored.command("restart", crashed);
        }
        explored.command("resume");
        explored.command("fit");
        if (Math.floorMod(seed, 8) == 1) {
            holdRollCall(explored);
        }
        repairLosses(explored);
        List<ScriptedServer> majority = smallestMajority(explored);
        List<ScriptedServer> others = explored.servers(server -> !majority.contains(server));
        boolean hang = othersHang && !others.isEmpty();
        if (hang) {
            explored.command("hang", others);
        }
        releaseIf(seed % 3 == 0, explored);
        explored.command("serve", hang ? List.of() : majority);
        if (isThorough) {
            explored.beginBlock();
            explored.command("resume");
            releaseIf(true, explored);
            explored.command("converge");
        }
    }

    /** The power fails, and each server then shows the log that the run has left it with. Moves rarely get that far. */
    private static void holdRollCall(ExploredCluster explored) {
        if (explored.servers(ScriptedServer::hasForgotten).isEmpty()) {
            explored.command("crash");
            explored.dropAll();
            explored.command("restart");
            explored.servers().forEach(server -> explored.command("campaign", server));
            explored.command("exchange", 1);
        }
    }

    /** A server with a corrupt write waits for all voters. The operator then follows the leader's advice, if any. */
    private static void repairLosses(ExploredCluster explored) {
        explored.servers(server -> server.hasOpenLoss() && awaitsFormerVoter(explored, server))
                .forEach(server -> explored.command("accept", server));
        if (!explored.servers(server -> server.hasForgotten() || server.hasOpenLoss())
                .isEmpty()) {
            explored.command("serve");
            explored.command("run", 2 * Opening.TIMEOUT);
        }
        for (ScriptedServer server : explored.revoked()) {
            explored.command("crash", server);
            explored.command("wipe", server);
            explored.command("restart", server, "of", explored.names);
        }
    }

    /** A server that has left the voters never shows its log, so only the operator can end the wait for it. */
    private static boolean awaitsFormerVoter(ExploredCluster explored, ScriptedServer server) {
        List<NodeId> awaited = server.running().awaitedVoters();
        return explored.servers().stream()
                .anyMatch(other -> awaited.contains(other.id())
                        && !other.status().configuration().isVoter(other.id()));
    }

    private static void releaseIf(boolean condition, ExploredCluster explored) {
        if (condition && !explored.cluster.network().held().isEmpty()) {
            explored.command("release");
        }
    }

    private List<ScriptedServer> smallestMajority(ExploredCluster explored) {
        List<ScriptedServer> group = explored.servers();
        List<ScriptedServer> order =
                explored.servers(server -> !survivors.contains(server.id().value()));
        Collections.shuffle(order, new Random(seed));
        for (ScriptedServer failing : order) {
            if (LivenessCommands.mustServe(
                    explored.cluster,
                    group.stream().filter(each -> each != failing).toList())) {
                group.remove(failing);
            }
        }
        return group;
    }
}
