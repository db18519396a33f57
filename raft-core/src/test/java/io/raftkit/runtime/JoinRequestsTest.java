package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.OldLevels;
import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.Admission;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster that adds only servers which know a password, or which an administrator has added. */
class JoinRequestsTest {
    private static final NodeId N4 = NodeId.of("n4");

    private final VirtualCluster cluster = new VirtualCluster();

    private record Password(String own) implements Admission {
        @Override
        public Optional<String> objection(Member applicant, Bytes proof) {
            return proof.equals(Bytes.utf8("right")) ? Optional.empty() : Optional.of("it needs the password");
        }

        @Override
        public Bytes proof(Member self) {
            return Bytes.utf8(own);
        }
    }

    @BeforeEach
    void startThreeMembers() {
        for (String id : List.of("n1", "n2", "n3")) {
            cluster.start(
                    id,
                    builder -> builder.admission(new Password("right"))
                            .members(Stream.of("n1", "n2", "n3")
                                    .map(VirtualCluster::endpoint)
                                    .toList()));
        }
        cluster.awaitLeaderOtherThan("none");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private RaftNode join(String password, String through) {
        return cluster.start(
                "n4", builder -> builder.admission(new Password(password)).join(endpoint("n4"), endpoint(through)));
    }

    private void addAsAdministrator() {
        NodeStatus status = cluster.leader().status();
        cluster.get(cluster.leader()
                .administration()
                .changeMembership(
                        status.configuration().with(Member.joining(endpoint("n4"), Suffrage.LEARNER)),
                        status.configurationIndex()));
    }

    private boolean isMember(NodeId id) {
        return cluster.leader().status().configuration().concerns(id);
    }

    @Test
    void serverWithThePasswordJoinsThroughAnyMember() {
        RaftNode joining = join("right", cluster.follower("n1", "n2", "n3"));

        cluster.await(() -> joining.status().role() == ServerRole.FOLLOWER);
    }

    @Test
    void serverWithoutThePasswordIsNotAdded() {
        for (String through : List.of(cluster.leaderId(), cluster.follower("n1", "n2", "n3"))) {
            join("wrong", through);
            cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(5));
            assertThat(isMember(N4)).as("through " + through).isFalse();
            cluster.stop("n4");
        }
    }

    @Test
    void healthOfARefusedServerGivesTheReasonUntilItIsAdded() {
        RaftNode joining = join("wrong", cluster.leaderId());
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        assertThat(joining.health().reason()).contains("n4 may not join", "it needs the password");

        addAsAdministrator();

        cluster.await(() -> joining.health().isReady());
    }

    @Test
    void healthOfAServerWithALowerLevelGivesTheReasonOfTheLeader() {
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        String through = cluster.follower("n1", "n2", "n3");
        RaftNode joining = cluster.start(
                "n4",
                builder -> OldLevels.upTo(0, builder.admission(new Password("right")))
                        .join(endpoint("n4"), endpoint(through)));

        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);

        assertThat(joining.health().reason())
                .contains("says that n4 understands only feature level", "start it with the version of the members");
    }

    @Test
    void refusalCountsOnlyIfItAnswersTheRequestOfThisProcess() {
        List<Message.Join> requests = new ArrayList<>();
        Transport member = cluster.network.transport(NodeId.of("n9"));
        member.start(
                new Transport.Local(GroupId.DEFAULT, endpoint("n9"), new Incarnation(new UUID(9, 9))),
                (from, envelope) -> requests.add((Message.Join) envelope.message()));
        RaftNode joining = join("right", "n9");
        cluster.await(() -> !requests.isEmpty());
        Message.Join request = requests.get(0);
        Member onOtherDisk = request.applicant().with(new Incarnation(new UUID(4, 4)));

        refuse(
                member,
                new Message.Join(request.applicant(), new Levels(1, 0), Bytes.EMPTY, "", false, Message.Join.ASKS));
        refuse(member, new Message.Join(onOtherDisk, request.levels(), Bytes.EMPTY, "", false, Message.Join.ASKS));
        assertThat(joining.health().reason()).contains("has not been added yet");

        refuse(member, request);
        assertThat(joining.health().reason()).contains("n4 may not join: n9 says that it is unwelcome");

        cluster.stop("n4");
        RaftNode waiting = cluster.start("n4", builder -> builder.join(endpoint("n4")));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        refuse(member, request);
        assertThat(waiting.health().reason()).contains("has not been added yet");
        member.close();
    }

    private void refuse(Transport member, Message.Join request) {
        member.send(N4, new Envelope(GroupId.DEFAULT, ClusterId.NONE, request.refused("it is unwelcome")));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    @Test
    void serverThatAnAdministratorHasAddedNeedsNoPassword() {
        addAsAdministrator();

        RaftNode joining = join("none", cluster.leaderId());

        cluster.await(() -> joining.status().role() == ServerRole.FOLLOWER);
    }

    @Test
    void serverWithoutAContactWaitsUntilAnAdministratorAddsIt() {
        RaftNode joining = cluster.start("n4", builder -> builder.join(endpoint("n4")));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);

        addAsAdministrator();

        cluster.await(() -> joining.status().role() == ServerRole.FOLLOWER);
    }

    @Test
    void serverSpeaksForItselfAlone() {
        List<Message> answers = new ArrayList<>();
        NodeId stranger = NodeId.of("n9");
        Transport transport = cluster.network.transport(stranger);
        transport.start(
                new Transport.Local(GroupId.DEFAULT, endpoint("n9"), new Incarnation(new UUID(9, 9))),
                (from, envelope) -> answers.add(envelope.message()));
        Member other = Member.joining(endpoint("n4"), Suffrage.LEARNER);

        transport.send(
                cluster.leader().id(),
                new Envelope(GroupId.DEFAULT, ClusterId.NONE, new Message.Join(other).with(Bytes.utf8("right"))));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);

        assertThat(isMember(N4)).isFalse();
        assertThat(answers).isEmpty();
        transport.close();
    }

    @Test
    void refusalNamesItsReason() {
        List<Message> answers = new ArrayList<>();
        Transport transport = cluster.network.transport(N4);
        transport.start(
                new Transport.Local(GroupId.DEFAULT, endpoint("n4"), new Incarnation(new UUID(4, 4))),
                (from, envelope) -> answers.add(envelope.message()));
        Member self = Member.joining(endpoint("n4"), Suffrage.LEARNER);

        transport.send(cluster.leader().id(), new Envelope(GroupId.DEFAULT, ClusterId.NONE, new Message.Join(self)));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);

        assertThat(answers).containsExactly(new Message.Join(self).refused("it needs the password"));
        transport.close();
    }

    @Test
    void memberWithAnEmptyDiskIsAddedAgainWithThePassword() {
        String lost = cluster.follower("n1", "n2", "n3");
        cluster.stop(lost);
        cluster.wipe(lost);
        cluster.pass(Duration.ofSeconds(61));

        restart(lost, "wrong");
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.node(lost).status().role()).isEqualTo(ServerRole.NEWCOMER);
        assertThat(cluster.node(lost).health().reason()).contains("has lost its data", "it needs the password");
        cluster.stop(lost);
        restart(lost, "right");

        cluster.await(() -> cluster.node(lost).status().role() == ServerRole.FOLLOWER);
    }

    private void restart(String id, String password) {
        cluster.start(
                id,
                builder -> builder.admission(new Password(password))
                        .members(Stream.of("n1", "n2", "n3")
                                .map(VirtualCluster::endpoint)
                                .toList()));
    }
}
