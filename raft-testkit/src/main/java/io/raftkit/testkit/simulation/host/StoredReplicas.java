package io.raftkit.testkit.simulation.host;

import io.raftkit.RaftHost;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that one host must have. Checks that no replica is revived: one exists only because the application
 * has started its group or asked for a move, and once it is removed, it never comes back. Also checks that none is
 * lost.
 */
final class StoredReplicas {
    private static final String REVIVED = "No Revived Replica";
    private static final String LOST = "No Lost Replica";

    private final SimulatedHost host;
    private final Deployment deployment;
    private final SortedMap<GroupId, SimulatedReplica> replicas = new TreeMap<>();
    private final Set<Incarnation> used = new HashSet<>();

    /** The replicas that the application wants to create. */
    private final SortedMap<GroupId, SimulatedReplica.Origin> wanted = new TreeMap<>();

    /** The replicas that were created at the application's request, with their groups. */
    private final Map<Incarnation, SimulatedGroup> requested = new HashMap<>();

    /** The groups of which a move may create a replica on this host. */
    private final Set<GroupId> invited = new HashSet<>();

    private boolean areAllInvited;

    /** The group whose replica the application is removing from this host right now; otherwise null. */
    private @Nullable GroupId unwanted;

    /** The groups for which the creation or removal of a replica has begun, but has not succeeded. */
    private final Set<GroupId> undecided = new TreeSet<>();

    StoredReplicas(SimulatedHost host, Deployment deployment) {
        this.host = host;
        this.deployment = deployment;
    }

    Optional<SimulatedReplica> of(GroupId group) {
        return Optional.ofNullable(replicas.get(group));
    }

    SimulatedReplica existing(GroupId group) {
        return of(group).orElseThrow(() -> new Violation(REVIVED, host.id() + " opens a removed replica of " + group));
    }

    List<SimulatedReplica> all() {
        return List.copyOf(replicas.values());
    }

    /** Whether this replica was created for an earlier group of the same name. */
    boolean wasOfEarlier(SimulatedGroup group, Incarnation replica) {
        return requested.getOrDefault(replica, group) != group;
    }

    /** The application wants a new replica. */
    void want(SimulatedReplica.Origin origin) {
        wanted.put(origin.group().id(), origin);
    }

    /** The wanted replicas that do not exist yet. */
    List<SimulatedReplica.Origin> wanted() {
        wanted.values().removeIf(origin -> origin.group().isDeleted());
        return List.copyOf(wanted.values());
    }

    /** The application has asked to move a replica of the group to this host. */
    void invite(GroupId group) {
        invited.add(group);
    }

    /**
     * Allows replicas of any group to arrive on this host and to leave it, as administrative jobs may move any group.
     */
    void inviteAll() {
        areAllInvited = true;
    }

    private boolean isInvited(GroupId group) {
        return areAllInvited || invited.contains(group);
    }

    /** Runs the application's call that removes a replica. */
    void removing(GroupId group, Runnable call) {
        unwanted = group;
        try {
            call.run();
        } finally {
            unwanted = null;
        }
        if (replicas.containsKey(group)) {
            throw new Violation(REVIVED, host.id() + " has returned from remove(), but its log still has " + group);
        }
    }

    /** The disk is lost, with all replicas. */
    void wiped() {
        undecided.clear();
        List.copyOf(replicas.keySet()).forEach(this::removed);
    }

    /** Whether the host no longer lists a replica, although its removal has failed to sync. */
    boolean isHalfRemoved(GroupId group, RaftHost running) {
        return undecided.contains(group) && !running.stored().contains(group);
    }

    /** Checks that {@link RaftHost#stored} lists exactly the expected replicas, apart from {@link #undecided} ones. */
    void checkListed(RaftHost running) {
        if (!agree(running.stored(), replicas.keySet(), undecided)) {
            throw new Violation(
                    replicas.keySet().containsAll(running.stored()) ? LOST : REVIVED,
                    host.id() + " lists " + running.stored() + ", but its log has " + replicas.keySet());
        }
    }

    /**
     * Whether both sets contain the same groups, apart from the {@code undecided} ones. The creation or removal of
     * those has failed to sync, so only the next recovery of the log shows whether it took effect.
     */
    static boolean agree(Set<GroupId> listed, Set<GroupId> expected, Set<GroupId> undecided) {
        return Stream.concat(listed.stream(), expected.stream())
                .allMatch(group -> undecided.contains(group) || listed.contains(group) == expected.contains(group));
    }

    private void recovered(Map<GroupId, Incarnation> found) {
        for (GroupId group : undecided) {
            if (found.containsKey(group) && !replicas.containsKey(group)) {
                created(group, Objects.requireNonNull(found.get(group)));
            } else if (!found.containsKey(group) && replicas.containsKey(group)) {
                removed(group);
            }
        }
        undecided.clear();
        new TreeMap<>(found).forEach((each, incarnation) -> {
            if (of(each).filter(known -> known.incarnation().equals(incarnation))
                    .isEmpty()) {
                throw new Violation(REVIVED, host.id() + " has recovered a replica of " + each + " that was removed");
            }
        });
        if (!found.keySet().equals(replicas.keySet())) {
            throw new Violation(LOST, host.id() + " has recovered " + found.keySet() + " of " + replicas.keySet());
        }
    }

    private void created(GroupId id, Incarnation incarnation) {
        SimulatedReplica.Origin origin = wanted.remove(id);
        SimulatedGroup group = origin == null ? deployment.group(id) : origin.group();
        if (origin == null && !isInvited(id)) {
            report(group, REVIVED, "has created a replica, although the application has not asked for one");
        }
        if (!used.add(incarnation)) {
            report(group, REVIVED, "has given a new replica the incarnation of a removed one");
        }
        if (origin != null) {
            requested.put(incarnation, group);
        }
        SimulatedReplica replica = new SimulatedReplica(
                host, origin == null ? new SimulatedReplica.Origin(group, builder -> {}) : origin, incarnation);
        replicas.put(id, replica);
        group.replicas().put(host.id(), replica);
        group.trace().noted(host.id() + " creates a replica");
    }

    private void requireRemovable(SimulatedReplica replica) {
        boolean isMember = replica.group()
                .configuration()
                .filter(committed -> committed.isVoter(host.id(), replica.incarnation()))
                .isPresent();
        boolean isOfMove = replica.isMoving() || isInvited(replica.group().id());
        if (replica.hasRun() && !replica.group().id().equals(unwanted) && (isMember || !isOfMove)) {
            report(replica.group(), LOST, "removes " + (isMember ? "the replica of a voter" : "a replica unasked"));
        }
    }

    private void removed(GroupId id) {
        SimulatedReplica replica = Objects.requireNonNull(replicas.remove(id));
        SimulatedGroup group = replica.group();
        if (!replica.hasRun() && requested.containsKey(replica.incarnation())) {
            wanted.putIfAbsent(id, replica.origin()); // the application repeats the call that has failed
        }
        // The host may still be the target of a move: a move continues after a failed creation, and after the target
        // has discarded the replica of an earlier attempt.
        boolean isStillTarget = !id.equals(unwanted)
                && !replica.isMoving()
                && group.replicas().values().stream().anyMatch(SimulatedReplica::isMoving);
        if (replica.hasRun() && !isStillTarget) {
            invited.remove(id);
        }
        group.replicas().remove(host.id());
        group.observers().wiped(host.id());
        deployment.hostCounters().removals++;
    }

    private void report(SimulatedGroup group, String property, String finding) {
        group.observers().report(new Violation(property, host.id() + " " + finding));
    }

    /** Wraps the log of a process, so that this object sees each replica come and go. */
    SharedLog watch(SharedLog log) {
        return new SharedLog() {
            @Override
            public Incarnation recover(Context context) {
                Incarnation incarnation = log.recover(context);
                recovered(log.replicas());
                return incarnation;
            }

            @Override
            public Map<GroupId, Incarnation> replicas() {
                return log.replicas();
            }

            @Override
            public Incarnation create(GroupId group) {
                undecided.add(group);
                Incarnation incarnation = log.create(group);
                undecided.remove(group);
                created(group, incarnation);
                return incarnation;
            }

            @Override
            public LogStore open(GroupId group) {
                return log.open(group);
            }

            @Override
            public void remove(GroupId group) {
                of(group).ifPresent(StoredReplicas.this::requireRemovable);
                undecided.add(group);
                log.remove(group);
                undecided.remove(group);
                removed(group);
            }

            @Override
            public boolean isDurable() {
                return log.isDurable();
            }

            @Override
            public void close() {
                log.close();
            }
        };
    }
}
