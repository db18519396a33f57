package io.raftkit.system.swarm;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.snapshot.simulated.PlainSnapshots;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.simulation.Extended;
import io.raftkit.testkit.simulation.HostSimulation;
import io.raftkit.testkit.simulation.Simulation;
import io.raftkit.testkit.simulation.cluster.Extension;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.environment.Machines;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.host.HostWorld;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.Hashing;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The features of one run, and what they share.
 *
 * <ol>
 *   <li>The features act while all faults of the simulation occur. In half of the seeds, the {@link Operator} already
 *       follows the product's advice meanwhile.
 *   <li>The faults end, and the simulation checks liveness. The operator goes first only if a feature has caused a
 *       problem that the cluster cannot solve by itself.
 *   <li>The operator makes all groups healthy, and each feature checks its invariant.
 *   <li>{@link Verdicts} stops servers that {@code status --can-stop} would let stop.
 * </ol>
 */
public final class Swarm implements Extension {
    /** The risks that only a feature can justify. The operator checks that one does. */
    static final Set<Risk.Kind> RISKS_OF_FEATURES =
            Set.of(Risk.Kind.DAMAGE, Risk.Kind.REPLICAS_DIFFER, Risk.Kind.STATE_IN_DOUBT, Risk.Kind.UPGRADE_STUCK);

    private static final int MAX_TIMEOUTS_OF_A_WAIT = 300;

    final Application application = new Application();
    final long seed;
    final Coverage coverage;
    final Operator operator;
    final Verdicts verdicts = new Verdicts(this);

    /** Whether the snapshot stores have a directory for the copies of disputed states. */
    boolean savesStateCopies;

    private final Map<FeatureKind, Feature> features = new EnumMap<>(FeatureKind.class);
    private final Map<Incarnation, Replica> replicas = new HashMap<>();
    private final Map<Group, StateHistory> histories = new HashMap<>();
    private SplittableRandom random;
    private @Nullable World world;
    private long faultNanos;
    private boolean hasFaults = true;

    Swarm(long seed, Set<FeatureKind> kinds, Coverage coverage) {
        this.seed = seed;
        this.coverage = coverage;
        for (FeatureKind kind : kinds) {
            random = kind.randomOf(~seed);
            features.put(kind, kind.create(this));
        }
        random = new SplittableRandom(Hashing.of(seed, 0));
        operator = new Operator(this);
        application.showsErrorOnce = new SplittableRandom(Hashing.of(seed, 1)).nextBoolean();
    }

    /** The simulation of standalone nodes with the features of a seed. */
    public static Simulation ofNodes(long seed, Coverage coverage) {
        return ofNodes(seed, FeatureKind.draw(seed), coverage);
    }

    /** The simulation of standalone nodes with these features. */
    public static Simulation ofNodes(long seed, Set<FeatureKind> kinds, Coverage coverage) {
        int leastSpares = kinds.contains(FeatureKind.SPARES) ? 2 : 0;
        return Extended.nodes(
                        seed,
                        () -> new Swarm(seed, kinds, coverage),
                        settings -> settings.with(Math.max(leastSpares, settings.spares()), settings.drift()))
                .commands(commandsOf(kinds))
                .maxCommandBytes(200);
    }

    /** The simulation of hosts with the features of a seed. It can run once. */
    public static HostSimulation ofHosts(long seed, Coverage coverage) {
        Set<FeatureKind> kinds = FeatureKind.draw(seed);
        kinds.removeAll(FeatureKind.STANDALONE_ONLY);
        return ofHosts(seed, kinds, coverage);
    }

    /** The simulation of hosts with these features. It can run once. */
    public static HostSimulation ofHosts(long seed, Set<FeatureKind> kinds, Coverage coverage) {
        return Extended.hosts(seed, new Swarm(seed, kinds, coverage), kinds.contains(FeatureKind.STATE_ON_DISK))
                .commands(commandsOf(kinds))
                .maxCommandBytes(200);
    }

    /** A range of seeds, and as many later ones as it takes for each feature to be drawn three times. */
    public static long[] seedsForAllFeatures(long from, long count) {
        LongStream ofRareFeatures = Stream.of(FeatureKind.values())
                .flatMapToLong(kind -> kind.seedsFrom(from).limit(3));
        return LongStream.concat(LongStream.range(from, from + count), ofRareFeatures)
                .distinct()
                .toArray();
    }

    private static Function<RandomGenerator, Bytes> commandsOf(Set<FeatureKind> kinds) {
        Release<?, ?> first = kinds.contains(FeatureKind.SCHEMAS) ? Release.FIRST : Release.UNTYPED;
        return first::anyPost;
    }

    @Override
    public void begin(Machines machines, long faultNanos) {
        this.faultNanos = faultNanos;
        enter(machines instanceof SimulatedCluster cluster ? new ClusterWorld(cluster) : new HostWorld(machines));
        operator.watch();
        features.values().forEach(Feature::begin);
    }

    /** Continues the run in this world. */
    void enter(World next) {
        world = next;
    }

    @Override
    public void afterFaults(Runnable stopClients) {
        hasFaults = false;
        operator.afterFaults(stopClients);
    }

    @Override
    public long repairSteps() {
        return operator.differences.steps + operator.damage.restarts;
    }

    @Override
    public boolean isContradicted(NodeId node) {
        return replica(world().groups().get(0), node).isContradicted();
    }

    @Override
    public void finish() {
        if (world instanceof ClusterWorld standalone) { // the liveness phase may have left a minority broken
            standalone.cluster.network().repairLinks();
            standalone.cluster.endFaults();
            operator.afterRepairs();
        }
        operator.makeHealthy();
        for (Feature feature : features.values()) {
            feature.check();
            operator.makeHealthy();
        }
        operator.damage.restoreAdvisedBackup();
        verdicts.finish();
    }

    @Override
    public Optional<StateMachine> stateMachine(GroupId group, NodeId node, Path directory) {
        return Optional.of(application.newMachine(node, new Ledger(this, group, node), directory));
    }

    /** Hides that the simulation's wrapper declines to list rows, so that the members compare their first captures. */
    @Override
    public StateMachine outermost(StateMachine observed) {
        return (StateMachine) Proxy.newProxyInstance(
                Swarm.class.getClassLoader(), new Class<?>[] {StateMachine.class}, (proxy, method, arguments) -> {
                    try {
                        return UncheckedCommands.skipsCheck(method.getName(), arguments)
                                ? OptionalInt.empty()
                                : method.invoke(observed, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
    }

    @Override
    public LogStore log(NodeId node, LogStore log) {
        LogStore wrapped = log;
        for (Feature feature : features.values()) {
            wrapped = feature.log(replica(GroupId.DEFAULT, node), wrapped);
        }
        return wrapped;
    }

    @Override
    public SnapshotStore snapshots(GroupId group, NodeId node, SnapshotStore snapshots) {
        VerifiedSnapshots custom = new VerifiedSnapshots(snapshots, replica(group, node));
        return savesStateCopies ? new PlainSnapshots(custom) : custom;
    }

    @Override
    public void configure(NodeId node, RaftNodeBuilder builder) {
        builder.applicationVersion(application.declaredOn(node)).holdVersion(application.repairBuilds.contains(node));
        builder.acceptResultsBefore(operator.replays.acceptedBefore);
        features.values().forEach(feature -> feature.configure(builder));
    }

    @Override
    public void configure(NodeId host, GroupBuilder builder) {
        builder.applicationVersion(application.declaredOn(host)).holdVersion(application.repairBuilds.contains(host));
        builder.acceptResultsBefore(operator.replays.acceptedBefore);
        features.values().forEach(feature -> feature.configure(builder));
    }

    @Override
    public int thresholdDivisor() {
        return has(FeatureKind.LOW_THRESHOLDS) ? LowThresholds.DIVISOR : 1;
    }

    @Override
    public Bytes commonPart(Bytes result) {
        int end = result.length() - 1;
        while (end > 0 && result.at(end) != Application.END_OF_COMMON_PART) {
            end--;
        }
        return result.slice(0, end);
    }

    @Override
    public boolean checks(Risk.Kind kind) {
        return RISKS_OF_FEATURES.contains(kind);
    }

    @Override
    public boolean explainsSuspicion(GroupId group, NodeId from, String what) {
        return replicas.values().stream()
                .anyMatch(replica -> replica.id().equals(from)
                        && replica.group.id().equals(group)
                        && LostWrites.isReportedIn(what, replica));
    }

    @Override
    public boolean handles(GroupId group, NodeId node, Throwable failure) {
        Replica replica = replica(group, node);
        if (!operator.replays.explains(replica, failure)
                && features.values().stream().noneMatch(feature -> feature.explains(replica, failure))) {
            return false;
        }
        world().note(replica + " has stopped: " + failure.getMessage());
        replica.node().ifPresent(stopped -> coverage.add(stopped.health().cause()));
        replica.failure = failure;
        operator.call();
        return true;
    }

    boolean explains(Replica replica, Risk.Kind risk) {
        return features.values().stream().anyMatch(feature -> feature.explains(replica, risk));
    }

    @Override
    public String describe() {
        return ", features " + features.keySet();
    }

    /** Counts this seed for an exemption if that applies, and returns whether it does. */
    boolean exempts(Exemption exemption, boolean applies) {
        if (applies) {
            coverage.exempt(exemption, seed);
        }
        return applies;
    }

    boolean has(FeatureKind kind) {
        return features.containsKey(kind);
    }

    /** Whether a clean stop saves the state. */
    boolean savesState() {
        return application.isOnDisk || world().config().snapshotEntries() < Long.MAX_VALUE;
    }

    SplittableRandom newRandom() {
        return random.split();
    }

    World world() {
        return Objects.requireNonNull(world);
    }

    /** The world of a feature that is {@linkplain FeatureKind#STANDALONE_ONLY standalone only}. */
    ClusterWorld standalone() {
        return (ClusterWorld) world();
    }

    VirtualTime time() {
        return world().machines().time();
    }

    /** The election timeout in nanoseconds. */
    long timeout() {
        return world().machines().timeout();
    }

    long faultNanos() {
        return faultNanos;
    }

    /** Whether the fault phase lasts. */
    boolean hasFaults() {
        return hasFaults;
    }

    void later(long nanos, Runnable task) {
        time().schedule(nanos, VirtualTime.Owner.SIMULATION, task);
    }

    void inject(FaultKind kind, String what, Runnable action) {
        world().machines().inject(kind, () -> what, action);
    }

    StateHistory historyOf(Group group) {
        return histories.computeIfAbsent(group, any -> new StateHistory());
    }

    Replica replica(GroupId name, NodeId server) {
        return replica(world().groupOn(server, name), server);
    }

    Replica replica(Group group, NodeId server) {
        DiskContents disk = group.disk(server);
        Replica known = replicas.get(disk.incarnation());
        if (known == null || !known.group.equals(group)) {
            Machine machine = world().machines().all().stream()
                    .filter(each -> each.id().equals(server))
                    .findFirst()
                    .orElseThrow();
            known = new Replica(group, machine, disk);
            group.observers().add(known.copies);
            replicas.put(disk.incarnation(), known);
        }
        return known;
    }

    List<Replica> replicas(Group group) {
        return group.servers().stream().map(server -> replica(group, server)).toList();
    }

    /** The replicas of the members that have not lost their disks. */
    List<Replica> members(Group group) {
        return replicas(group).stream().filter(Replica::isMember).toList();
    }

    /** Stops and starts a machine that is up. */
    void restart(Machine machine) {
        if (machine.isUp()) {
            world().stop(machine.id());
            world().start(machine.id());
        }
    }

    void pass(int timeouts) {
        world().run(timeouts * timeout(), () -> false);
    }

    void passHeartbeats(int heartbeats) {
        world().run(heartbeats * world().config().heartbeatInterval().toNanos(), () -> false);
    }

    /** Runs the simulation until the condition holds, and fails the run if that takes too long. */
    void await(Group group, String property, String otherwise, BooleanSupplier condition) {
        if (!world().run(MAX_TIMEOUTS_OF_A_WAIT * timeout(), condition)) {
            throw group.failure(property, otherwise + operator.describe(group));
        }
    }

    /** Sends one command to the leader, if there is one. */
    void write(Group group) {
        group.leader().ifPresent(leader -> group.propose(leader.id(), application.first.anyPost(random), done -> {}));
    }

    /** Writes until so many commands have been acknowledged. */
    void commit(Group group, int commands) {
        commit(group, commands, Operator.NO_DEAD_END);
    }

    void commit(Group group, int commands, String property) {
        Writer writer = new Writer(group, commands);
        await(group, property, "the group acknowledges no writes", writer::refill);
    }

    /** Sends the next command after each acknowledgement. Refused commands wait for the next {@link #refill}. */
    private final class Writer {
        private static final int MAX_OPEN = 32;

        private final Group group;
        private int left;
        private int open;

        Writer(Group group, int commands) {
            this.group = group;
            this.left = commands;
        }

        /** Returns whether all commands are acknowledged. */
        boolean refill() {
            for (int i = open; i < Math.min(left, MAX_OPEN); i++) {
                send();
            }
            return left <= 0;
        }

        private void send() {
            group.leader().filter(any -> open < left).ifPresent(leader -> {
                open++;
                group.propose(leader.id(), application.first.anyPost(random), this::answered);
            });
        }

        private void answered(ClientRequest request) {
            open--;
            if (request.outcome() == ClientRequest.Outcome.OK) {
                left--;
                later(0, this::send);
            }
        }
    }
}
