package io.raftkit.testkit.simulation.host;

import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import io.raftkit.testkit.simulation.run.Backoff;
import io.raftkit.testkit.simulation.run.BurstClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The clients of all groups. Some groups are busy, some get a request now and then, and the others none. */
final class GroupClients {
    private static final int MOST_BUSY_GROUPS = 3;
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(3);

    private final Deployment deployment;
    private final SplittableRandom random;
    private final List<Client> clients = new ArrayList<>();
    private final List<GroupId> busyGroups = new ArrayList<>();
    private final BurstClient bursts;
    private boolean allowsBursts = true;
    private boolean isStopped;

    GroupClients(Deployment deployment, SplittableRandom random) {
        this.deployment = deployment;
        this.random = random;
        this.bursts = new BurstClient(
                deployment.time(), deployment.plan().pace(), deployment.timeout(), new BusyLeaders(), random.split());
    }

    void start() {
        long timeout = deployment.timeout();
        int busy = random.nextInt(1, MOST_BUSY_GROUPS + 1);
        for (SimulatedGroup group : deployment.groups()) {
            if (busy-- > 0) {
                busyGroups.add(group.id());
                long think = timeout / Draw.one(random, 2, 5, 15);
                clients.add(new Client(group.id(), think, false));
                clients.add(new Client(group.id(), think, random.nextInt(3) == 0));
            } else if (random.nextBoolean()) {
                clients.add(new Client(group.id(), Draw.one(random, 3, 15) * timeout, random.nextInt(6) == 0));
            }
        }
        clients.forEach(Client::think);
        bursts.start();
    }

    /** Pauses or resumes the bursts. The other clients keep sending. */
    void allowBursts(boolean allows) {
        allowsBursts = allows;
    }

    /** The clients send nothing more. */
    void stop() {
        isStopped = true;
        bursts.stop();
        clients.forEach(Client::closeSession);
    }

    void write(ReplicaNode node, Consumer<ClientRequest> whenDone) {
        node.propose(command(), node.raft()::propose, whenDone);
    }

    void read(ReplicaNode node, Consumer<ClientRequest> whenDone) {
        node.query(
                deployment.underTest().application().queries().apply(random),
                random.nextBoolean() ? ReadLevel.LEASE : ReadLevel.LINEARIZABLE,
                whenDone);
    }

    private Bytes command() {
        return deployment.underTest().application().commands().apply(random, List.of());
    }

    private final class BusyLeaders implements BurstClient.Target {
        @Override
        public long committed() {
            return deployment.allGroups().stream()
                    .filter(group -> busyGroups.contains(group.id()))
                    .mapToLong(group -> group.oracles().committedLog().lastIndex())
                    .sum();
        }

        @Override
        public List<BurstClient.Leader> leaders() {
            return busyGroups.stream()
                    .flatMap(id -> deployment.group(id).leader().stream())
                    .filter(node -> allowsBursts && node.host().isActive())
                    .<BurstClient.Leader>map(
                            node -> (command, whenDone) -> node.propose(command, node.raft()::propose, whenDone))
                    .toList();
        }

        @Override
        public Bytes command(RandomGenerator source) {
            return deployment.underTest().application().commands().apply(source, List.of());
        }
    }

    /** Sends one request at a time. */
    private final class Client {
        private final GroupId group;
        private final long thinkNanos;
        private final boolean usesSessions;
        private final Backoff backoff = new Backoff(deployment.timeout());
        private @Nullable ReplicaNode home;
        private @Nullable Session session;

        Client(GroupId group, long thinkNanos, boolean usesSessions) {
            this.group = group;
            this.thinkNanos = thinkNanos;
            this.usesSessions = usesSessions;
        }

        void think() {
            deployment.later(Draw.exponential(random, thinkNanos + backoff.nanos()), this::send);
        }

        private void answered(ClientRequest request) {
            backoff.answered(request);
            think();
        }

        private void send() {
            if (isStopped) {
                return;
            }
            List<ReplicaNode> nodes = deployment.group(group).nodes();
            if (nodes.isEmpty()) {
                think();
                return;
            }
            ReplicaNode node = nodes.get(random.nextInt(nodes.size()));
            if (usesSessions && (home == null || home.hasEnded() || (session != null && session.hasEnded()))) {
                openSession(node);
            }
            if (random.nextInt(3) == 0) {
                read(node, this::answered);
            } else if (home != null && session != null) {
                home.propose(command(), session::propose, this::answered);
            } else {
                write(node, this::answered);
            }
        }

        private void openSession(ReplicaNode node) {
            home = node;
            session = null;
            var _ = Session.open(node.raft(), SESSION_TIMEOUT).whenComplete((opened, failure) -> {
                if (home == node) {
                    session = opened;
                    home = opened == null ? null : node;
                }
                if (isStopped) {
                    closeSession();
                }
            });
        }

        void closeSession() {
            if (session != null && home != null && !home.hasEnded()) {
                session.close();
            }
            session = null;
        }
    }
}
