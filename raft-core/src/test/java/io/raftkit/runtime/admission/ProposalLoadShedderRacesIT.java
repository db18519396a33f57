package io.raftkit.runtime.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkit.fixtures.ManualLoop;
import io.raftkit.fixtures.Races;
import io.raftkit.model.Proposal;
import io.raftkit.runtime.node.LeaderInbox;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers race with the apply loop at a gate whose backlog is full. */
@Tag("full")
class ProposalLoadShedderRacesIT {
    @Test
    void commandsAreAdmittedInOrderAsSoonAsThereIsRoomOrRefusedOnce() throws Exception {
        Races.check(
                Subject.class,
                "| offer | makeRoomForTwo",
                "offer | makeRoomForTwo | offer",
                "offer passDeadline | runTimer | offer");
    }

    /** Each command takes a second, so five may wait in the log. */
    public static final class Subject {
        private static final long SECOND = 1_000_000_000;

        private final LeaderInbox node = new LeaderInbox();
        private final ManualLoop apply = new ManualLoop();
        private final List<Proposal> offered = new ArrayList<>();
        private final Queue<Proposal> refused = new ConcurrentLinkedQueue<>();
        private final ProposalLoadShedder gate = new ProposalLoadShedder(
                LeaderInbox.SETTINGS,
                apply,
                apply,
                node.inbox,
                node.availability,
                node.lifecycle,
                (proposal, reason) -> refused.add(proposal));
        private boolean hasRoom;

        public Subject() {
            for (int turn = 0; turn < 3; turn++) {
                gate.served(1, 5, turn * SECOND, (turn + 1) * SECOND);
            }
        }

        public void offer() {
            Proposal next = LeaderInbox.proposal(offered.size() + 1);
            offered.add(next);
            gate.offer(next);
        }

        public void makeRoomForTwo() {
            gate.served(1, 3, 3 * SECOND, 4 * SECOND);
            hasRoom = true;
        }

        public void passDeadline() {
            apply.spend(2 * SECOND);
        }

        public void runTimer() {
            apply.passTime();
        }

        @Validate
        public void validate() {
            node.raft.runAll();
            assertEquals(hasRoom ? offered : List.of(), node.proposals);
            for (Proposal each : offered) {
                assertEquals(hasRoom ? 0 : 1, Collections.frequency(refused, each), "refusals");
            }
        }
    }
}
