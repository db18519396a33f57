package io.raftkit.testkit.simulation.run;

import io.raftkit.model.Bytes;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Proposes many commands at once to a leader, whenever fewer entries are committed than the {@link Pace} of the run
 * asks for. The nodes batch them, so an entry takes few events to simulate, and faults meet full queues.
 */
public final class BurstClient {
    /** A node that considers itself a leader. */
    public interface Leader {
        /** Sends a command to this node. */
        void propose(Bytes command, Consumer<ClientRequest> whenDone);
    }

    /** The cluster or the groups that get the commands. */
    public interface Target {
        /** The number of committed entries. */
        long committed();

        /** The nodes that consider themselves leaders. */
        List<Leader> leaders();

        /** Draws a command. */
        Bytes command(RandomGenerator random);
    }

    private static final int MOST_COMMANDS = 32;

    private final VirtualTime time;
    private final Pace pace;
    private final Target target;
    private final RandomGenerator random;
    private final long timeout;

    /** The number of the last burst. Requests of earlier bursts may still be open at a leader that is cut off. */
    private long burst;

    private long sentAt;
    private int size = MOST_COMMANDS;
    private int unanswered;
    private int acknowledged;
    private int pending;
    private boolean isStopped;

    /** Creates a client of nodes with this election timeout. */
    public BurstClient(VirtualTime time, Pace pace, long timeout, Target target, RandomGenerator random) {
        this.time = time;
        this.pace = pace;
        this.target = target;
        this.random = random;
        this.timeout = timeout;
    }

    /** Begins to send bursts, unless {@link Pace#nanosPerEntry()} is 0. */
    public void start() {
        if (pace.nanosPerEntry() > 0) {
            poll();
        }
    }

    /** Sends nothing more. */
    public void stop() {
        isStopped = true;
    }

    /** The number of open requests. */
    int pending() {
        return pending;
    }

    private void poll() {
        if (!isStopped) {
            sendIfDue();
            time.schedule(timeout / 4, VirtualTime.Owner.SIMULATION, this::poll);
        }
    }

    private void sendIfDue() {
        boolean isWaiting = (unanswered > 0 || acknowledged == 0) && time.now() < sentAt + timeout;
        if (isStopped || isWaiting || pace.entriesDue(time.now()) < target.committed() + MOST_COMMANDS) {
            return;
        }
        List<Leader> leaders = target.leaders();
        if (!leaders.isEmpty()) {
            send(leaders.get(random.nextInt(leaders.size())));
        }
    }

    private void send(Leader leader) {
        size = nextSize();
        long number = ++burst;
        sentAt = time.now();
        acknowledged = 0;
        unanswered = size;
        pending += size;
        for (int i = 0; i < size; i++) {
            leader.propose(target.command(random), request -> answered(number, request));
        }
    }

    /**
     * The size of the next burst. It shrinks after a burst that was not fully acknowledged, and otherwise grows half of
     * the time. Bursts thus stay near the limits of the nodes, and exceed them now and then.
     */
    private int nextSize() {
        if (acknowledged < size) {
            return Math.max(Math.max(1, size / 2), acknowledged);
        }
        return random.nextBoolean() ? size : Math.min(MOST_COMMANDS, size + 1 + size / 2);
    }

    private void answered(long number, ClientRequest request) {
        pending--;
        if (number == burst) {
            acknowledged += request.outcome() == ClientRequest.Outcome.OK ? 1 : 0;
            if (--unanswered == 0) {
                time.schedule(0, VirtualTime.Owner.SIMULATION, this::sendIfDue);
            }
        }
    }
}
