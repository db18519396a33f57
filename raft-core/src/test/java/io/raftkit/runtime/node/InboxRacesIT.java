package io.raftkit.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkit.fixtures.Races;
import io.raftkit.model.Proposal;
import java.util.ArrayList;
import java.util.List;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers and the disk race with the raft loop. An input whose wake-up is lost would stay in the inbox. */
@Tag("full")
class InboxRacesIT {
    @Test
    void eachInputIsTakenOnceAndInOrder() throws Exception {
        Races.check(
                Subject.class,
                "awaitTwoProposals propose | drain | propose",
                "persist | drain | persist",
                "read | drain | read",
                "drain | propose | read");
    }

    /** In a scenario, only one thread calls each method. */
    public static final class Subject {
        private final LeaderInbox node = new LeaderInbox();
        private final List<Proposal> proposed = new ArrayList<>();
        private int reads;
        private long writes;

        public void awaitTwoProposals() {
            node.inbox.answeringProposals(2);
        }

        public void propose() {
            Proposal next = LeaderInbox.proposal(proposed.size() + 1);
            proposed.add(next);
            node.inbox.offer(next);
        }

        public void read() {
            node.inbox.offer(LeaderInbox.proposal(++reads)::id, false);
        }

        public void persist() {
            node.inbox.persisted(++writes);
        }

        public void drain() {
            node.raft.runNext();
        }

        @Validate
        public void validate() {
            node.raft.runNext();
            assertEquals(0, node.raft.tasks(), "further wake-ups");
            assertEquals(proposed, node.proposals);
            assertEquals(reads, node.reads);
            assertEquals(writes, node.persisted);
        }
    }
}
