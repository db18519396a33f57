package io.raftkit.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.EntryType;
import io.raftkit.model.HostLimits;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RequestId;
import io.raftkit.runtime.SingleNode;
import io.raftkit.runtime.limits.NodeLimits;
import io.raftkit.runtime.limits.SharedLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InboxTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final List<Integer> batches = new ArrayList<>();

    /** One proposal arrives in each turn of the raft loop, and nothing is committed meanwhile. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        true  | true  |  3 | [3]
        true  | true  | 12 | [9, 3]
        true  | false |  3 | [1, 1, 1]
        false | true  |  3 | [1, 1, 1]
        """)
    void leaderOnAHostGathersProposalsForSomeTurnsWhileItReplicates(
            boolean isOnHost, boolean isReplicating, int proposals, String expected) {
        NodeSettings settings = SingleNode.settings()
                .within(isOnHost ? new SharedLimits(HostLimits.DEFAULTS, loop).open() : NodeLimits.NONE);
        NodeLoops loops = new NodeLoops(loop, new MemoryNetwork().transport(settings.self()), settings);
        Inbox inbox = new Inbox(loops, new Lifecycle(settings), new Measurements(settings), settings);
        inbox.onWork(() -> drain(inbox));
        loop.run();
        inbox.replicating(isReplicating);

        offerInTurns(inbox, new Proposal(new RequestId(settings.self(), 1), Bytes.EMPTY), proposals);
        loop.run();

        assertThat(batches).hasToString(expected);
    }

    @Test
    void entriesBeyondTheLimitLeaveOneRequestInEachTurnThatTheCoreRefuses() {
        NodeSettings settings = SingleNode.settings(
                RaftConfig.builder().maxCommandBytes(200).maxPendingBytes(200).build());
        NodeLoops loops = new NodeLoops(loop, new MemoryNetwork().transport(settings.self()), settings);
        Inbox inbox = new Inbox(loops, new Lifecycle(settings), new Measurements(settings), settings);
        for (int turn = 0; turn < 2; turn++) {
            for (int previous = 1; previous < 100; previous++) {
                inbox.offer(request(previous, entry(previous + 1)));
            }
            assertThat(inbox.take()).containsExactly(request(1, entry(2)), request(3));
            assertThat(inbox.messageBytes()).isZero();
        }
    }

    private static LogEntry entry(long index) {
        return LogEntry.of(new LogId(1, index), EntryType.COMMAND, 0, Bytes.EMPTY);
    }

    private static Input.Receive request(long previous, LogEntry... entries) {
        Message message = new Message.AppendEntries(1, 7, new LogId(1, previous), List.of(entries), 1);
        return new Input.Receive(NodeId.of("n2"), message, new ClusterId(new UUID(1, 1)));
    }

    private void offerInTurns(Inbox inbox, Proposal proposal, int count) {
        if (count > 0) {
            inbox.offer(proposal);
            loop.execute(() -> offerInTurns(inbox, proposal, count - 1));
        }
    }

    private void drain(Inbox inbox) {
        if (!inbox.yieldsTurn()) {
            inbox.take()
                    .forEach(input ->
                            batches.add(((Input.Propose) input).proposals().size()));
        }
    }
}
