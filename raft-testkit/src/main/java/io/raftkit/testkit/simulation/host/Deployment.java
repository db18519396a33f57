package io.raftkit.testkit.simulation.host;

import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.Counters;
import io.raftkit.testkit.simulation.cluster.Extension;
import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.Hashing;
import io.raftkit.testkit.simulation.observation.Trace;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The hosts, groups and network of a simulation. Runs their tasks, and reports the first violation. */
public final class Deployment {
    private static final long MAX_EVENTS = 10_000_000;
    private static final int TIMEOUTS_PER_WAIT = 3;

    private final long seed;
    private final HostPlan plan;
    private final HostsUnderTest underTest;
    private final String replay;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace = new Trace(time::now);
    private final Counters counters = new Counters();
    private final HostCounters hostCounters = new HostCounters();
    private final SimulatedNetwork network;
    private final SortedMap<NodeId, SimulatedHost> hosts = new TreeMap<>();
    private final SortedMap<GroupId, SimulatedGroup> groups = new TreeMap<>();

    /** All groups of the run, including deleted ones. */
    private final List<SimulatedGroup> allGroups = new ArrayList<>();

    private ClusterSettings settings;
    private boolean isCalm;

    /**
     * Creates hosts that have not started, and no group.
     *
     * @param replay command that replays the run
     */
    public Deployment(long seed, HostPlan plan, HostsUnderTest underTest, String replay, SplittableRandom random) {
        this.seed = seed;
        this.plan = plan;
        this.underTest = underTest;
        this.replay = replay;
        this.settings = plan.settings();
        this.network = new SimulatedNetwork(time, random.split(), settings.network());
        for (int i = 1; i <= settings.members(); i++) {
            NodeId id = NodeId.of("n" + i);
            hosts.put(id, new SimulatedHost(id, this, random.split()));
        }
    }

    HostPlan plan() {
        return plan;
    }

    HostsUnderTest underTest() {
        return underTest;
    }

    Extension extension() {
        return underTest.application().extension();
    }

    public VirtualTime time() {
        return time;
    }

    public Counters counters() {
        return counters;
    }

    public HostCounters hostCounters() {
        return hostCounters;
    }

    SimulatedNetwork network() {
        return network;
    }

    ClusterSettings settings() {
        return settings;
    }

    /** The election timeout in nanoseconds. */
    long timeout() {
        return settings.electionTimeout();
    }

    /**
     * The duration of {@code count} election waits in nanoseconds. An election wait is three election timeouts on the
     * slowest clock: the longest time that can pass before a node starts an election.
     */
    long waits(int count) {
        return (long) (timeout() * TIMEOUTS_PER_WAIT * count / (1 - settings.drift()));
    }

    public List<SimulatedHost> hosts() {
        return List.copyOf(hosts.values());
    }

    SimulatedHost host(NodeId id) {
        return Objects.requireNonNull(hosts.get(id));
    }

    /** The groups that were not deleted. */
    public List<SimulatedGroup> groups() {
        return List.copyOf(groups.values());
    }

    List<SimulatedGroup> allGroups() {
        return allGroups;
    }

    /** The present group of this name. */
    SimulatedGroup group(GroupId id) {
        return Objects.requireNonNull(groups.get(id));
    }

    /** Adds a group with its own property checkers; it replaces any earlier group with this id. */
    SimulatedGroup newGroup(GroupId id) {
        SimulatedGroup group = new SimulatedGroup(id, this);
        groups.put(id, group);
        allGroups.add(group);
        hosts.values().forEach(host -> group.observers().paused(host.id(), host.pausedUntil()));
        return group;
    }

    /** Adds a line to the trace of the hosts, and to that of each group. */
    void note(String what) {
        trace.noted(what);
        trace.mix(what.hashCode());
        groups.values().forEach(group -> group.trace().noted(what));
    }

    /** The hash of the run so far. */
    public long traceHash() {
        long hash = trace.hash();
        for (SimulatedGroup group : allGroups) {
            hash = Hashing.of(hash, group.trace().hash());
        }
        return hash;
    }

    /** Runs a task of the simulation itself after a delay. */
    void later(long delayNanos, Runnable task) {
        time.schedule(delayNanos, VirtualTime.Owner.SIMULATION, task);
    }

    /**
     * Begins or ends a calm period, in which no new faults are injected. Faults that have begun end at their own time.
     */
    void calm(boolean begins) {
        isCalm = begins;
        settings = begins ? plan.settings().withCalmHardware() : plan.settings();
        network.setConditions(settings.network());
        network.endSlowLinks();
        note(begins ? "a calm period begins" : "the calm period ends");
    }

    /** Whether the run is in a {@linkplain #calm calm period}, in which no new faults are injected. */
    boolean isCalm() {
        return isCalm;
    }

    /** From now on, network and disks are healthy, and no host is paused. */
    void heal() {
        settings = settings.withHealthyHardware();
        network.setConditions(settings.network());
        network.restoreLinks();
        network.endSlowLinks();
        hosts.values().forEach(SimulatedHost::heal);
        time.endPauses();
    }

    /** Runs all tasks of the next {@code nanos}. */
    void run(long nanos) {
        long until = time.now() + nanos;
        while (time.next() <= until) {
            perform(() -> {
                if (time.step() instanceof HostProcess process) {
                    process.reportStatuses();
                }
            });
            if (time.events() > MAX_EVENTS) {
                throw failure(null, "Progress", "livelock: more than " + MAX_EVENTS + " events ran", null);
            }
        }
        time.advanceTo(until);
    }

    /** Runs tasks until the condition is true, or at least {@code nanos} have passed. Returns whether it is true. */
    boolean run(long nanos, BooleanSupplier condition) {
        long until = time.now() + nanos;
        while (!condition.getAsBoolean()) {
            if (time.now() >= until) {
                return false;
            }
            run(timeout() / 4);
        }
        return true;
    }

    /** Runs an action of the simulation, and throws a {@link SimulationFailure} if it throws or violates a property. */
    void perform(Runnable action) {
        try {
            action.run();
        } catch (Violation found) {
            requireNoViolation();
            throw failure(null, found.property(), found.getMessage(), found);
        } catch (RuntimeException | Error unexpected) {
            requireNoViolation();
            throw failure(null, "No Unexpected Error", "a task or a call to a host threw " + unexpected, unexpected);
        }
        requireNoViolation();
    }

    private void requireNoViolation() {
        for (SimulatedGroup group : allGroups) {
            Violation found = group.observers().violation();
            if (found != null) {
                throw failure(group, found.property(), found.getMessage(), found);
            }
        }
    }

    /** Creates the report of a violated property, with the trace of {@code group}; if that is null, of the hosts. */
    SimulationFailure failure(
            @Nullable SimulatedGroup group, String property, @Nullable String finding, @Nullable Throwable cause) {
        String text = (group == null ? "" : "group " + group.id() + ": ") + finding;
        String report = String.format(
                Locale.ROOT,
                "%s%n  property: %s%n  seed %d, virtual time %.6f s, event %d%n  replay: %s%n  %s%n"
                        + "%s  last changes:%n%s",
                text,
                property,
                seed,
                time.now() / 1e9,
                time.events(),
                replay,
                plan + extension().describe(),
                group == null ? "" : group.describe(),
                (group == null ? trace : group.trace()).render());
        return new SimulationFailure(property, text, time.now(), report, cause);
    }
}
