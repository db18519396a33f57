package io.raftkit.testkit.simulation.cluster;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.environment.Machines;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.SkippedTime;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import io.raftkit.testkit.simulation.observation.Trace;
import io.raftkit.testkit.simulation.observation.Violation;
import io.raftkit.testkit.simulation.oracle.Oracles;
import io.raftkit.testkit.simulation.oracle.Reporter;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The nodes, network, disks and clocks of a simulation, and the {@link Oracles} that check Raft's properties. */
public final class SimulatedCluster implements Machines {
    final SkippedTime skipped = new SkippedTime();

    private final long seed;
    private final SystemUnderTest systemUnderTest;
    private final FaultSchedule schedule;
    private final String replay;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace = new Trace(time::now);
    private final Observers observers = new Observers();
    private final PrefixHashes hashes = new PrefixHashes();
    private final Oracles oracles;
    private final Counters counters = new Counters();
    private final ClientCalls calls = new ClientCalls(observers, trace, counters);
    private final SimulatedNetwork network;
    private final SortedMap<NodeId, SimulatedNode> nodes = new TreeMap<>();
    private final ClusterBootstrap bootstrap;
    private final AdminRequests adminRequests = new AdminRequests(this);
    private final FaultBudget faultBudget;
    private final ClusterSettings initialSettings;
    private ClusterSettings settings;
    private boolean isCalm;

    /**
     * Creates a cluster in which no node has started.
     *
     * @param replay command that replays the run
     */
    public SimulatedCluster(
            long seed,
            ClusterSettings settings,
            SystemUnderTest systemUnderTest,
            FaultSchedule schedule,
            String replay,
            SplittableRandom random) {
        this.seed = seed;
        this.initialSettings = settings;
        this.settings = settings;
        this.systemUnderTest = systemUnderTest;
        this.schedule = schedule;
        this.replay = replay;
        this.network = new SimulatedNetwork(time, random.split(), settings.network());
        this.oracles = new Oracles(
                hashes,
                time::events,
                time::now,
                settings.config(),
                id -> node(id).backlog(),
                id -> node(id).raft()
                        .map(raft -> new Reporter(
                                raft,
                                node(id).faults().wasCorrupted(),
                                nodes().stream().anyMatch(SimulatedNode::wasRecovered),
                                systemUnderTest.extension()::checks)));
        observers.add(trace);
        oracles.all().stream().filter(systemUnderTest.oracles()).forEach(observers::add);
        for (int i = 1; i <= settings.members() + settings.spares(); i++) {
            NodeId id = NodeId.of("n" + i);
            nodes.put(id, new SimulatedNode(id, this, random.split()));
        }
        List<NodeId> first = nodes.keySet().stream().limit(settings.members()).toList();
        this.bootstrap = new ClusterBootstrap(first, oracles.committedLog());
        this.faultBudget = new FaultBudget(this, first);
        observers.add(faultBudget);
        observers.add(adminRequests);
    }

    public long seed() {
        return seed;
    }

    @Override
    public VirtualTime time() {
        return time;
    }

    /**
     * Advances the timestamps of new log entries by {@code total}, in 50 equal steps within the next {@code until}
     * nanoseconds of virtual time.
     */
    public void skipTime(Duration total, long until) {
        int steps = total.isZero() ? 0 : 50;
        for (int i = 1; i <= steps; i++) {
            time.schedule(until / steps * i, VirtualTime.Owner.SIMULATION, () -> skipped.skip(total.dividedBy(steps)));
        }
    }

    public Trace trace() {
        return trace;
    }

    public Observers observers() {
        return observers;
    }

    public Oracles oracles() {
        return oracles;
    }

    public PrefixHashes hashes() {
        return hashes;
    }

    public Counters counters() {
        return counters;
    }

    public ClusterSettings settings() {
        return settings;
    }

    /** The settings at the start, before {@link #endFaults}. */
    public ClusterSettings initialSettings() {
        return initialSettings;
    }

    /** The command that replays the run. */
    public String replay() {
        return replay;
    }

    public ClusterBootstrap bootstrap() {
        return bootstrap;
    }

    public AdminRequests adminRequests() {
        return adminRequests;
    }

    public FaultBudget faultBudget() {
        return faultBudget;
    }

    public Extension extension() {
        return systemUnderTest.extension();
    }

    public SystemUnderTest systemUnderTest() {
        return systemUnderTest;
    }

    @Override
    public SimulatedNetwork network() {
        return network;
    }

    public Collection<SimulatedNode> nodes() {
        return nodes.values();
    }

    @Override
    public List<Machine> all() {
        return List.copyOf(nodes.values());
    }

    @Override
    public long timeout() {
        return settings.electionTimeout();
    }

    @Override
    public boolean hasSimulatedLogs() {
        return systemUnderTest.stores() == null;
    }

    public SimulatedNode node(NodeId id) {
        SimulatedNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("unknown node " + id + "; the nodes are " + nodes.keySet());
        }
        return node;
    }

    /** Starts the initial members. */
    public void start() {
        nodes.values().stream().limit(settings.members()).forEach(SimulatedNode::start);
    }

    /** The schedule that admits faults, and lists those injected so far. */
    public FaultSchedule schedule() {
        return schedule;
    }

    /**
     * Injects a fault, unless a {@linkplain #calm calm period} suppresses it, or the replay of a minimised run leaves
     * it out.
     *
     * @param what describes the fault; evaluated later or never
     * @param action injects the fault; it must not draw random numbers, so that a run without this fault changes little
     */
    @Override
    public void inject(FaultKind kind, Supplier<String> what, Runnable action) {
        if (isCalm && kind != FaultKind.REQUEST && kind != FaultKind.POWER) {
            return; // a calm period allows only administrative requests and starts of spare nodes
        }
        injectEvenIfCalm(kind, what, action);
    }

    /** Like {@link #inject}, for a sequence of faults that no other fault should disturb. */
    public void injectEvenIfCalm(FaultKind kind, Supplier<String> what, Runnable action) {
        schedule.admit(kind, time.now(), what).ifPresent(fault -> {
            if (kind.isNoted()) {
                note(fault.what());
            }
            observers.faultInjected(fault);
            action.run();
        });
    }

    /** Adds a line to the {@link Trace}, the recent events that a failure report prints. */
    public void note(String what) {
        observers.noted(what);
    }

    /** Crashes a node if it is up. */
    @Override
    public void crash(NodeId id) {
        if (node(id).isUp()) {
            counters.crashes++;
            node(id).crash();
        }
    }

    /** Injects a pause of a node. */
    public void pause(SimulatedNode node, long nanos) {
        inject(
                FaultKind.PAUSE,
                () -> String.format(Locale.ROOT, "%s pauses for %.3f s", node.id(), nanos / 1e9),
                () -> node.pause(time.now() + nanos));
    }

    @Override
    public void wipeIfTolerable(NodeId id) {
        if (faultBudget.canLoseDisk(id)) {
            wipe(id);
        }
    }

    /** Deletes the disk of a node; a node that is up crashes first. */
    public void wipe(NodeId id) {
        crash(id);
        counters.wipes++;
        node(id).wipe();
    }

    /** Restores all links. */
    public void restoreLinks() {
        network.restoreLinks();
        observers.linksRestored();
    }

    /** Restores all links from and to a node. */
    public void restoreLinks(NodeId id) {
        network.restoreLinks(id);
        observers.linksRestored(id);
    }

    /**
     * Begins or ends a calm period, in which no faults are injected and all links work. Pauses and hanging disks that
     * have begun last as long as planned. Crashed nodes restart at once only if no node is a leader; otherwise they
     * stay down as planned, so that they fall far behind.
     */
    public void calm(boolean begins) {
        isCalm = begins;
        settings = begins ? initialSettings.withCalmHardware() : initialSettings;
        network.setConditions(settings.network());
        note(begins ? "a calm period begins" : "the calm period ends");
        if (begins) {
            restoreLinks();
            network.endSlowLinks();
        }
        if (begins && nodes.values().stream().noneMatch(SimulatedNode::isLeading)) {
            nodes.values().stream().filter(SimulatedNode::hasEverStarted).forEach(SimulatedNode::start);
        }
    }

    /** Whether the run is in a {@linkplain #calm calm period}, in which no faults are injected. */
    public boolean isCalm() {
        return isCalm;
    }

    /** Ends the fault phase: from now on, network and disks are healthy, and no node is paused. */
    public void endFaults() {
        isCalm = false;
        settings = settings.withHealthyHardware();
        network.setConditions(settings.network());
        observers.faultsEnded();
        restoreLinks();
        network.endSlowLinks();
        nodes.values().forEach(SimulatedNode::endFaults);
        time.endPauses();
    }

    /**
     * Runs tasks until the condition is true or the virtual time reaches {@code until}.
     *
     * @return whether the condition is true
     */
    public boolean run(long until, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (time.next() > until) {
                time.advanceTo(until);
                return condition.getAsBoolean();
            }
            step();
        }
        return true;
    }

    private void step() {
        try {
            if (time.step() instanceof NodeProcess process) {
                process.reportStatus();
            }
        } catch (Violation found) {
            observers.report(found);
        } catch (RuntimeException | Error unexpected) {
            throw failure("No Unexpected Error", "a task on an event loop threw " + unexpected, unexpected);
        }
        Violation found = observers.violation();
        if (found != null) {
            throw failure(found.property(), found.getMessage(), found);
        }
    }

    /** Creates the report of a violated property. */
    public SimulationFailure failure(String property, @Nullable String finding, @Nullable Throwable cause) {
        String report = String.format(
                Locale.ROOT,
                "%s%n  property: %s%n  seed %d, virtual time %.6f s, event %d%n  replay: %s%n  %s%n  last changes:%n%s",
                finding,
                property,
                seed,
                time.now() / 1e9,
                time.events(),
                replay,
                settings + extension().describe(),
                trace.render());
        return new SimulationFailure(property, String.valueOf(finding), time.now(), report, cause);
    }

    /** Creates the violation for a node that stopped without an injected fault. */
    Violation unexpectedStop(NodeId id, Throwable cause) {
        Violation violation = new Violation("No Unexpected Stop", id + " stopped without an injected fault: " + cause);
        violation.initCause(cause);
        return violation;
    }

    /** Sends a command to a node that is up. */
    public ClientRequest propose(SimulatedNode node, Bytes command, Consumer<ClientRequest> whenDone) {
        ClientRequest request = new ClientRequest(calls.nextNumber(), true, node.id(), command);
        Bytes numbered = ObservedStateMachine.command(request.number(), command);
        return call(node, request, raft -> raft.propose(numbered), whenDone);
    }

    /** Sends a linearizable query to a node that is up. */
    public ClientRequest query(SimulatedNode node, Bytes query, Consumer<ClientRequest> whenDone) {
        return query(node, query, ReadLevel.LINEARIZABLE, whenDone);
    }

    /** Sends a query to a node that is up. */
    public ClientRequest query(SimulatedNode node, Bytes query, ReadLevel level, Consumer<ClientRequest> whenDone) {
        ClientRequest request = ClientRequest.query(calls.nextNumber(), node.id(), query, level);
        return call(node, request, raft -> raft.query(query, level.consistency()), whenDone);
    }

    private ClientRequest call(
            SimulatedNode node,
            ClientRequest request,
            Function<RaftNode, CompletableFuture<Bytes>> submit,
            Consumer<ClientRequest> whenDone) {
        RaftNode raft = node.raft().orElseThrow(() -> new IllegalStateException(node.id() + " is down"));
        return calls.call(node.openRequests(), request, () -> submit.apply(raft), whenDone);
    }

    /**
     * Sends a command through a session.
     *
     * @param host the node in whose process the client runs; if it crashes, the client never learns the outcome. Null
     *     for a client in a process of its own
     * @param at the node that the session asks first
     */
    public ClientRequest propose(
            @Nullable SimulatedNode host,
            NodeId at,
            Bytes command,
            Function<Bytes, CompletableFuture<Bytes>> session,
            Consumer<ClientRequest> whenDone) {
        ClientRequest request = new ClientRequest(calls.nextNumber(), true, at, command);
        Bytes numbered = ObservedStateMachine.command(request.number(), command);
        Set<ClientRequest> open = host == null ? new HashSet<>() : host.openRequests();
        return calls.call(open, request, () -> session.apply(numbered), whenDone);
    }

    /** Draws the next command of a client. */
    public Bytes anyCommand(RandomGenerator random) {
        return systemUnderTest.commands().apply(random, calls.results());
    }

    ClientCalls calls() {
        return calls;
    }
}
