package io.raftkit.system.links;

import io.raftkit.RaftNode;
import io.raftkit.system.swarm.Group;
import io.raftkit.system.swarm.World;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Lets the time of a {@link SlowLinkRun} pass, and fails the run if a pinned leader changes or a wait does not end. */
final class LinkChecks {
    static final long SECOND = 1_000_000_000;

    /** Three times as long as a link needs for the largest backlog. */
    private static final long MAX_LAG_NANOS = 60 * SECOND;

    private final World world;
    private final String plan;
    private final Map<Group, Long> terms = new HashMap<>();
    private String phase = "start";

    LinkChecks(World world, String plan) {
        this.world = world;
        this.plan = plan;
    }

    /** Names the phase for the reports of failures. */
    void begin(String name) {
        phase = name;
    }

    /** From now on, the group must keep its present leader. */
    void pinLeader(Group group) {
        terms.put(group, leader(group).status().term());
    }

    void unpinLeader(Group group) {
        terms.remove(group);
    }

    void pass(long nanos) {
        world.run(nanos, () -> {
            requireSameLeaders();
            return false;
        });
    }

    /** Waits until the condition has held for each group. */
    void await(String otherwise, Predicate<Group> condition) {
        world.groups().forEach(group -> await(group, otherwise, condition));
    }

    void await(Group group, String otherwise, Predicate<Group> condition) {
        boolean holds = world.run(MAX_LAG_NANOS, () -> {
            requireSameLeaders();
            return condition.test(group);
        });
        if (!holds) {
            throw failure(group, "Lag Ends", otherwise);
        }
    }

    private void requireSameLeaders() {
        for (Group group : world.groups()) {
            Long term = terms.get(group);
            if (term != null && leader(group).status().term() != term) {
                throw failure(group, "Stable Leader", "the leader of term " + term + " was replaced");
            }
        }
    }

    RaftNode leader(Group group) {
        return group.leader().orElseThrow(() -> failure(group, "Stable Leader", "there is no leader"));
    }

    AssertionError failure(Group group, String property, String finding) {
        return group.failure(property, describe(finding));
    }

    String describe(String finding) {
        return phase + ": " + finding + "; " + plan;
    }
}
