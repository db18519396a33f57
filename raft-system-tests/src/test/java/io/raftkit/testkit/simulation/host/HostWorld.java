package io.raftkit.testkit.simulation.host;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.client.jobs.CleanHost;
import io.raftkit.client.jobs.Job;
import io.raftkit.client.jobs.Survey;
import io.raftkit.deployment.LocalHost;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.system.swarm.Group;
import io.raftkit.system.swarm.World;
import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.environment.Machines;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** The simulated hosts as a {@link World}. It is in their package because it needs their internals. */
public final class HostWorld implements World {
    private static final int MAX_TIMEOUTS_OF_A_JOB = 20;

    private final HostMachines machines;
    private final Deployment deployment;

    public HostWorld(Machines machines) {
        this.machines = (HostMachines) machines;
        this.deployment = this.machines.deployment();
    }

    /** Starts hosts without faults or clients. Each has a replica of every group. */
    public static HostWorld start(Deployment deployment, SplittableRandom random) {
        List<Endpoint> members =
                deployment.hosts().stream().map(SimulatedHost::endpoint).toList();
        deployment.perform(() -> {
            deployment.hosts().forEach(SimulatedHost::start);
            for (int i = 1; i <= deployment.plan().groups(); i++) {
                var origin = new SimulatedReplica.Origin(
                        deployment.newGroup(GroupId.of("g" + i)), group -> group.members(members));
                for (SimulatedHost host : deployment.hosts()) {
                    host.replicas().want(origin);
                    host.start(origin);
                }
            }
        });
        return new HostWorld(new HostMachines(deployment, new Operator(deployment, random)));
    }

    /** Starts hosts without faults or clients. Their simulated owner creates and removes the replicas. */
    public static HostWorld startManaged(Deployment deployment, SplittableRandom random) {
        Operator owner = new Operator(deployment, random);
        deployment.perform(() -> {
            deployment.hosts().forEach(SimulatedHost::start);
            owner.start((host, call) -> call.run());
        });
        return new HostWorld(new HostMachines(deployment, owner));
    }

    @Override
    public Machines machines() {
        return machines;
    }

    @Override
    public RaftConfig config() {
        return deployment.settings().config();
    }

    @Override
    public List<Group> groups() {
        return deployment.groups().stream()
                .<Group>map(group -> new HostedGroup(machines, group))
                .toList();
    }

    @Override
    public Group groupOn(NodeId machine, GroupId name) {
        return new HostedGroup(
                machines, deployment.host(machine).replicas().existing(name).group());
    }

    /** Deletes a group and creates another of that name, if the operator can do so now. */
    public void recreate(Group group) {
        SimulatedGroup old = ((HostedGroup) group).group();
        if (machines.operator().canRecreate(old, host -> !host.isActive())) {
            machines.operator().recreate(old);
        }
    }

    @Override
    public Optional<RaftHost> host(NodeId machine) {
        return Optional.of(deployment.host(machine))
                .filter(SimulatedHost::isActive)
                .map(SimulatedHost::raft);
    }

    @Override
    public void stop(NodeId machine) {
        SimulatedHost host = deployment.host(machine);
        if (host.isActive()) {
            host.stop();
        } else {
            host.crash();
        }
    }

    @Override
    public void start(NodeId machine) {
        deployment.host(machine).start();
    }

    /** Begins the job of {@code raftkit host clean}, and interrupts it if it takes long. */
    public void clean(NodeId machine) {
        deployment.note("the operator cleans " + machine);
        var ports =
                new JobPorts(deployment, new SplittableRandom(deployment.time().now()));
        var job = new Job(ports, new CleanHost(machine)).run(deployment::note);
        deployment.later(MAX_TIMEOUTS_OF_A_JOB * deployment.timeout(), () -> job.cancel(false));
    }

    /** Starts the hosts that are down and have no replica of a present group. */
    public void startEmptyHosts() {
        deployment.hosts().stream()
                .filter(host ->
                        groups().stream().noneMatch(group -> group.servers().contains(host.id())))
                .forEach(SimulatedHost::start);
    }

    @Override
    public boolean run(long nanos, BooleanSupplier condition) {
        return deployment.run(nanos, condition);
    }

    @Override
    public void note(String what) {
        deployment.note(what);
    }

    /** The facts of all hosts that are up. */
    public Survey survey() {
        return Survey.of(
                deployment.hosts().stream()
                        .filter(SimulatedHost::isUp)
                        .map(SimulatedHost::raft)
                        .filter(Objects::nonNull)
                        .map(host -> LocalHost.of(host).facts())
                        .toList(),
                Map.of());
    }

    private record HostedGroup(HostMachines machines, SimulatedGroup group) implements Group {
        @Override
        public GroupId id() {
            return group.id();
        }

        @Override
        public long commitIndex() {
            return group.oracles().committedLog().lastIndex();
        }

        @Override
        public NavigableMap<Long, Configuration> configurations() {
            return group.oracles().committedLog().configurations();
        }

        @Override
        public Optional<Configuration> configuration() {
            return group.configuration();
        }

        @Override
        public boolean isSettled() {
            return machines.operator().unfinished(group).isEmpty();
        }

        @Override
        public List<NodeId> servers() {
            return List.copyOf(group.replicas().keySet());
        }

        private SimulatedReplica replica(NodeId server) {
            return Objects.requireNonNull(group.replicas().get(server));
        }

        @Override
        public DiskContents disk(NodeId server) {
            return replica(server).view().disk();
        }

        @Override
        public Optional<RaftNode> node(NodeId server) {
            return group.node(server).map(ReplicaNode::raft);
        }

        @Override
        public Observers observers() {
            return group.observers();
        }

        @Override
        public void propose(NodeId server, Bytes command, Consumer<ClientRequest> whenDone) {
            ReplicaNode node = group.node(server).orElseThrow();
            node.propose(command, node.raft()::propose, whenDone);
        }

        @Override
        public void propose(
                NodeId server,
                Bytes command,
                Function<Bytes, CompletableFuture<Bytes>> session,
                Consumer<ClientRequest> whenDone) {
            group.node(server).orElseThrow().propose(command, session, whenDone);
        }

        @Override
        public void query(NodeId server, Consumer<ClientRequest> whenDone) {
            group.node(server).orElseThrow().query(Bytes.EMPTY, ReadLevel.LINEARIZABLE, whenDone);
        }

        @Override
        public boolean empty(NodeId server) {
            boolean isTolerable =
                    machines.operator().isFree(group) && group.replicas().size() >= 3;
            if (isTolerable) {
                machines.operator().replace(replica(server));
            }
            return isTolerable;
        }

        @Override
        public SimulationFailure failure(String property, String finding) {
            return machines.deployment().failure(group, property, finding, null);
        }
    }
}
