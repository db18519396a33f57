package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges the servers: either every acknowledged write is read back, or the product has refused or named the problem.
 *
 * <p>A name counts only if it fits. Wrong data that a server has served counts as a fault until a fitting risk is
 * named, whatever else its health says meanwhile. A server that does not serve needs a cause that lasts: {@code
 * NO_LEADER} is none while a majority runs, so the oracle waits until it can read.
 */
final class Oracle {
    /** Only ends a seed that has failed. */
    static final Duration LIMIT = Duration.ofSeconds(Long.getLong("raftkit.limit", 180));

    /** A server that does not serve is watched this long. A busy machine can hide a fault that way, but not fake one. */
    private static final Duration WATCH = Server.ELECTION_TIMEOUT.multipliedBy(4);

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Set<Cause> EXCLUDED = Set.of(Cause.LOST_DATA, Cause.NOT_A_MEMBER, Cause.REMOVED);

    /** So many failed snapshots in a row are a lasting failure. */
    static final int LASTING_FAILURES = 3;

    private final Site site;
    private final Set<String> acknowledged = new TreeSet<>();
    private ClusterId lastHealthy = ClusterId.NONE;
    private int keys;

    Oracle(Site site) {
        this.site = site;
    }

    String newKey() {
        return "k" + ++keys;
    }

    void acknowledge(String key) {
        acknowledged.add(key);
    }

    Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    /** The operator has decided to give up all other writes. */
    void goBackTo(Set<String> writes) {
        acknowledged.retainAll(writes);
    }

    boolean servesAll(Server server) {
        return server.served()
                .filter(rows -> missing(acknowledged, rows).isEmpty())
                .isPresent();
    }

    /** The writes whose rows are absent or wrong. */
    static List<String> missing(Collection<String> writes, Map<String, String> rows) {
        return writes.stream()
                .filter(key -> !Application.valueOf(key).equals(rows.get(key)))
                .toList();
    }

    /** Without a slip, all three vote in one cluster, serve all writes, and name neither a problem nor a risk. */
    void requireHealthy() {
        Set<NodeId> voters = site.members().stream().map(Server::id).collect(Collectors.toSet());
        await(
                "all members are healthy voters without a risk",
                () -> site.members().stream()
                        .allMatch(server -> server.isRunning()
                                && server.node().health().cause() == Cause.NONE
                                && server.node().risks().isEmpty()
                                && !server.configuration().isJoint()
                                && server.configuration().voters().equals(voters)));
        String key = newKey();
        await("a write is acknowledged", () -> site.members().get(0).write(key).join());
        acknowledge(key);
        for (Server server : site.members()) {
            requireRows(server, acknowledged);
            server.foundHealthy();
            lastHealthy = server.cluster();
        }
    }

    /** The first answer of the server must have these writes. */
    static void requireRows(Server server, Set<String> writes) {
        List<Map<String, String>> answers = new ArrayList<>();
        await(server + " serves", () -> server.served().map(answers::add).isPresent() || !server.isRunning());
        assertThat(answers).as(server.describe()).isNotEmpty();
        assertThat(missing(writes, answers.get(0)))
                .as("acknowledged writes that %s lacks", server)
                .isEmpty();
    }

    /** After a slip: returns once each running server serves all writes, or names why it does not. */
    void requireSafeOrNamed() {
        Inquiry inquiry = new Inquiry();
        try {
            await("each server serves all writes, or names the problem", inquiry::isClosed);
        } catch (AssertionError e) {
            throw new AssertionError(String.join("; ", inquiry.objections), e);
        }
        if (site.running().stream()
                        .filter(Server::isReady)
                        .map(Server::cluster)
                        .distinct()
                        .count()
                > 1) {
            assertThat(site.status().code())
                    .as("the exit code of status with two clusters")
                    .isOne();
        }
    }

    /** Asks less often than {@link Eventually}, because many seeds wait at once and their conditions read all rows. */
    static void await(String what, Eventually.Condition condition) {
        Eventually.holds(what, LIMIT, () -> {
            boolean holds = condition.holds();
            if (!holds) {
                Thread.sleep(PAUSE.toMillis());
            }
            return holds;
        });
    }

    private final class Inquiry {
        private final long begun = System.nanoTime();

        /** A new write through each server, which shows two clusters even if they began with the same rows. */
        private final Map<Server, String> probes = new HashMap<>();

        private final Map<Server, List<String>> servedWithout = new HashMap<>();
        private final List<String> objections = new ArrayList<>();

        boolean isClosed() {
            objections.clear();
            List<Server> running = site.running();
            running.stream().filter(Server::isReady).forEach(this::probe);
            boolean allServe = true;
            for (Server server : running) {
                Optional<Map<String, String>> rows = server.served();
                rows.ifPresent(served -> compare(server, served));
                allServe &= rows.isPresent();
                if (rows.isEmpty() && !explainsOutage(server)) {
                    objections.add(server + " does not serve, and names no lasting cause");
                }
                if (server.application().failedSnapshots() >= LASTING_FAILURES
                        && !server.names(Risk.Kind.SNAPSHOTS_FAIL)) {
                    objections.add(server + " does not say that its snapshots fail");
                }
            }
            servedWithout.forEach((server, writes) -> {
                if (!explainsWrongData(server) && !cannotBeNoticed(server)) {
                    objections.add(server + " has served without " + writes.size() + " acknowledged writes, such as "
                            + writes.get(0) + ", and does not say why");
                }
            });
            return objections.isEmpty() && (allServe || System.nanoTime() - begun > WATCH.toNanos());
        }

        private void probe(Server server) {
            String key = newKey();
            if (!probes.containsKey(server) && server.write(key).join()) {
                probes.put(server, key);
            }
        }

        private void compare(Server server, Map<String, String> rows) {
            List<String> lacking = new ArrayList<>(missing(probes.values(), rows));
            if (!rows.containsKey(Application.DELETE_ALL)) {
                lacking.addAll(missing(acknowledged, rows));
            }
            if (!lacking.isEmpty()) {
                servedWithout.put(server, lacking);
            }
        }
    }

    private boolean explainsOutage(Server server) {
        Cause cause = server.node().health().cause();
        return switch (cause) {
            case NONE -> server.disk().isSuspect() && server.names(Risk.Kind.DAMAGE);
            case NO_LEADER, NO_QUORUM, BEHIND, RESTORING -> !hasMajority(server) || lacksSource(server);
            default -> true;
        };
    }

    /** Whether a running server says that it takes no part in its cluster. */
    static boolean isExcluded(Server server) {
        return EXCLUDED.contains(server.node().health().cause());
    }

    private boolean hasMajority(Server server) {
        Set<NodeId> present = clusterOf(server)
                .filter(other -> !isExcluded(other))
                .map(Server::id)
                .collect(Collectors.toSet());
        Configuration known = server.configuration();
        Predicate<Set<NodeId>> runs =
                voters -> 2 * voters.stream().filter(present::contains).count() > voters.size();
        return runs.test(known.voters()) && (!known.isJoint() || runs.test(known.outgoingVoters()));
    }

    /** Whether the leader says why it cannot send its state. */
    private boolean lacksSource(Server server) {
        return clusterOf(server)
                .filter(other -> other.node().status().isLeader())
                .anyMatch(leader -> leader.names(Risk.Kind.SNAPSHOTS_FAIL));
    }

    /** A server that has no tie to the other cluster cannot know of it: then {@code status} must fail. */
    private boolean explainsWrongData(Server server) {
        List<Server> strangers = strangers(server);
        boolean hasTie = strangers.stream()
                .anyMatch(other -> other.configuration().concerns(server.id())
                        || server.flags().listed().contains(other));
        return !strangers.isEmpty() && (server.names(Risk.Kind.OTHER_CLUSTER) || !hasTie);
    }

    /** Each case must be listed in LIMITATIONS.md. */
    private boolean cannotBeNoticed(Server server) {
        return hasBegunUnseen(server) || server.mayHaveForgottenDifference();
    }

    /** Empty servers that may begin a cluster do so if no server with data runs. */
    private boolean hasBegunUnseen(Server server) {
        return !server.cluster().equals(lastHealthy)
                && strangers(server).isEmpty()
                && clusterOf(server).anyMatch(Server::mayHaveFounded);
    }

    private Stream<Server> clusterOf(Server server) {
        return site.running().stream().filter(other -> other.cluster().equals(server.cluster()));
    }

    private List<Server> strangers(Server server) {
        return site.running().stream()
                .filter(other -> !other.cluster().equals(ClusterId.NONE)
                        && !other.cluster().equals(server.cluster()))
                .toList();
    }
}
