package io.raftkit.runtime.node;

import io.raftkit.consensus.Input;
import io.raftkit.fixtures.ManualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Proposal;
import io.raftkit.model.RequestId;
import io.raftkit.model.ServerRole;
import io.raftkit.runtime.SingleNode;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.Transport;
import java.util.ArrayList;
import java.util.List;

/** The inbox of a leader whose raft loop a test runs by hand, and the inputs that this loop has taken. */
public final class LeaderInbox {
    public static final NodeSettings SETTINGS = SingleNode.settings();
    private static final Transport TRANSPORT = new MemoryNetwork().transport(SETTINGS.self());

    public final ManualLoop raft = new ManualLoop();
    public final Lifecycle lifecycle = new Lifecycle(SETTINGS);
    public final Availability availability = new Availability(SETTINGS, raft);
    public final Inbox inbox = new Inbox(
            new NodeLoops(new Loops(raft), TRANSPORT, SETTINGS), lifecycle, new Measurements(SETTINGS), SETTINGS);
    public final List<Proposal> proposals = new ArrayList<>();
    int reads;
    long persisted;

    private record Loops(EventLoop only) implements EventLoops {
        @Override
        public EventLoop open(String name) {
            return only;
        }

        @Override
        public void close() {}
    }

    /** Leaves the first drain of the inbox due. */
    public LeaderInbox() {
        availability.recovered(ServerRole.LEADER);
        inbox.onWork(this::take);
    }

    public static Proposal proposal(int number) {
        return new Proposal(new RequestId(SETTINGS.self(), number), Bytes.EMPTY);
    }

    private void take() {
        for (Input input : inbox.take()) {
            if (input instanceof Input.Propose batch) {
                proposals.addAll(batch.proposals());
            } else if (input instanceof Input.Read batch) {
                reads += batch.requests().size();
            } else {
                persisted = ((Input.Persisted) input).sequence();
            }
        }
    }
}
