package io.raftkit.testkit.script;

import io.raftkit.model.Configuration;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** Chooses the servers that can reach each other during one move. */
final class Groups {
    private final ExploredCluster explored;
    private final int stickiness;

    /** One side of the partition, with a bit for each server. */
    private int side;

    Groups(ExploredCluster explored, Opening opening) {
        this.explored = explored;
        this.stickiness = opening.stickiness;
        this.side = 1 << Math.floorMod(opening.weights[0] + opening.weights[3], opening.names.size());
    }

    void partition(RandomGenerator random) {
        side = random.nextInt(1 << explored.names.size());
    }

    /** A group that includes {@code actor}: its side of the partition, a bare majority, or any servers. */
    List<ScriptedServer> around(ScriptedServer actor, RandomGenerator random) {
        boolean staysOnItsSide = random.nextInt(8) < stickiness;
        int form = random.nextInt(8);
        int any = random.nextInt();
        int members = staysOnItsSide
                ? (has(side, actor) ? side : ~side)
                : switch (form) {
                    case 0 -> -1;
                    case 1 -> ~(1 << Math.floorMod(any, explored.names.size()));
                    case 2 -> any | any >> Byte.SIZE;
                    default -> any;
                };
        return !staysOnItsSide && form >= 4 && actor.isUp()
                ? bareMajority(actor, any)
                : explored.servers(server -> server == actor || has(members, server));
    }

    /** The actor with just enough voters of its configuration, and some of the other servers. */
    private List<ScriptedServer> bareMajority(ScriptedServer actor, int any) {
        Configuration own = actor.status().configuration();
        List<ScriptedServer> group = explored.servers();
        List<ScriptedServer> order = explored.servers(server -> server != actor);
        Collections.rotate(order, any >> Byte.SIZE);
        for (ScriptedServer server : order) {
            boolean isDispensable = own.isVoter(server.id())
                    ? explored.cluster
                            .servers()
                            .areMajority(own, each -> each != server && each.isUp() && group.contains(each))
                    : has(any, server);
            if (isDispensable) {
                group.remove(server);
            }
        }
        return group;
    }

    private boolean has(int members, ScriptedServer server) {
        return (members >> explored.names.indexOf(server.id().value()) & 1) == 1;
    }
}
