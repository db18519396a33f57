package io.raftkit.client.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkit.fixtures.ManualLoop;
import io.raftkit.fixtures.Races;
import io.raftkit.transport.netty.wire.TransportLog;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A thread that adds callbacks to a lane races with threads that give it turns. */
@Tag("full")
class LaneRacesIT {
    @Test
    void callbacksRunOnceInTheirOrderAndNeverOverlap() throws Exception {
        Races.check(Subject.class, "add | takeTurn | add takeTurn");
    }

    public static final class Subject {
        private final ManualLoop turns = new ManualLoop();
        private final Lane lane = new Lane(ready -> turns.execute(ready::takeTurn), new TransportLog("client"));
        private final Queue<Integer> steps = new ConcurrentLinkedQueue<>();
        private int added;

        /** A callback records its number when it begins, and the negative number when it ends. */
        public void add() {
            int number = ++added;
            lane.add(() -> {
                steps.add(number);
                steps.add(lane.isCurrentThread() ? -number : 0);
            });
        }

        public void takeTurn() {
            turns.runNext();
        }

        @Validate
        public void validate() {
            turns.runAll();
            assertEquals(List.of(1, -1, 2, -2), List.copyOf(steps));
        }
    }
}
