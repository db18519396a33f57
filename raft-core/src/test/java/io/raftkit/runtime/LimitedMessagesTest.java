package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.raftkit.RaftNode;
import io.raftkit.codec.MessageCodec;
import io.raftkit.consensus.CommandStamp;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.ForwardingStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A transport that drops long messages: the node sends none that are too long. */
class LimitedMessagesTest {
    private static final int LIMIT = 1_000;
    private static final List<Endpoint> MEMBERS =
            Stream.of("n1", "n2", "n3").map(VirtualCluster::endpoint).toList();

    private final VirtualCluster cluster = new VirtualCluster();

    private record Limited(Transport whole) implements Transport {
        @Override
        public int maxPayloadBytes() {
            return LIMIT;
        }

        @Override
        public void send(NodeId to, Envelope envelope) {
            if (MessageCodec.encode(envelope).sizeBytes() <= LIMIT + MessageCodec.MAX_OVERHEAD_BYTES) {
                whole.send(to, envelope);
            }
        }

        @Override
        public void start(Local local, Receiver receiver) {
            whole.start(local, receiver);
        }

        @Override
        public void reconfigure(ClusterId id, List<Endpoint> members, List<Endpoint> others) {
            whole.reconfigure(id, members, others);
        }

        @Override
        public void close() {
            whole.close();
        }
    }

    @Test
    void checkedCommandMustFitIntoAMessageTogetherWithItsStamp() {
        for (Endpoint member : MEMBERS) {
            cluster.start(
                    member.id().value(),
                    builder -> builder.members(MEMBERS)
                            .stateMachine(new Checking(new Text()))
                            .applicationVersion(1)
                            .transport(new Limited(cluster.network.transport(member.id()))));
        }
        cluster.awaitLeaderOtherThan("n3");
        RaftNode follower = cluster.node("n3");
        int longest = LIMIT - CommandStamp.BYTES;

        cluster.get(follower.propose(Bytes.utf8("x".repeat(longest))));

        assertThatThrownBy(() -> cluster.get(follower.propose(Bytes.utf8("x".repeat(longest + 1)))))
                .cause()
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContainingAll("1001 bytes", "at most 1000");
    }

    private static final class Checking extends ForwardingStateMachine {
        Checking(StateMachine inner) {
            super(inner);
        }

        @Override
        public OptionalInt check(Bytes command) {
            return OptionalInt.of(0);
        }
    }

    private void start(RaftConfig.Builder config) {
        for (Endpoint member : MEMBERS) {
            start(member, config.build());
        }
        cluster.awaitLeaderOtherThan("n3");
    }

    private void start(Endpoint member, RaftConfig config) {
        cluster.start(
                member.id().value(),
                builder -> builder.members(MEMBERS)
                        .config(config)
                        .transport(new Limited(cluster.network.transport(member.id()))));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Bytes command(int length) {
        return Bytes.utf8("x".repeat(length));
    }

    @Test
    void aCommandThatNoMessageCanCarryIsRefused() {
        start(RaftConfig.builder().maxCommandBytes(5_000));
        RaftNode leader = cluster.leader();
        assertThatThrownBy(() -> leader.propose(command(1_001)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("the command has 1001 bytes, and maxCommandBytes is 5000, but the transport carries at most"
                        + " 1000: raise its limit (maxFrameBytes in NettyOptions) on all servers");
        cluster.get(leader.propose(command(1_000)));
        assertThat(cluster.text(cluster.node("n3").query(Bytes.EMPTY))).hasSize(1_000);
    }

    @Test
    void aForwardedCommandMustKeepToTheLimitOfTheLeader() {
        start(MEMBERS.get(0), RaftConfig.builder().maxCommandBytes(10).build());
        start(MEMBERS.get(1), RaftConfig.builder().maxCommandBytes(10).build());
        start(MEMBERS.get(2), RaftConfig.DEFAULTS);
        cluster.awaitLeaderOtherThan("n3");
        CompletableFuture<Bytes> answer = cluster.node("n3").propose(command(11));
        cluster.await(answer::isDone);
        assertThatThrownBy(answer::join)
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("the command is longer than the leader allows");
    }

    @Test
    void entriesAndForwardedCommandsAreSplitIntoMessagesThatFit() {
        start(RaftConfig.builder());
        for (String id : List.of(cluster.leaderId(), "n3")) {
            List<CompletableFuture<Bytes>> answers = Stream.generate(() -> command(50))
                    .limit(9)
                    .map(cluster.node(id)::propose)
                    .toList();
            answers.forEach(answer -> assertThat(cluster.text(answer)).contains("@"));
        }
    }

    /** The state machine returns its whole state, which is longer than a message after the second command. */
    @Test
    void aResultThatNoMessageCanCarryFailsAtOnceAndSaysThatTheCommandWasApplied() {
        start(RaftConfig.builder());
        cluster.get(cluster.node("n3").propose(command(600)));
        CompletableFuture<Bytes> answer = cluster.node("n3").propose(command(600));
        cluster.pass(VirtualCluster.HEARTBEAT);
        assertThat(answer).isCompletedExceptionally();
        long index = cluster.leader().status().lastIndex();
        assertThatThrownBy(answer::join)
                .cause()
                .hasMessageStartingWith("the command was applied at index " + index + ", but its result is longer")
                .asInstanceOf(type(ResultTooLongException.class))
                .returns(index, ResultTooLongException::index);
        assertThat(cluster.text(cluster.leader().propose(command(1))))
                .as("the result at the leader, which needs no message")
                .hasSize(1_203);
    }
}
