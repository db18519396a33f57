package io.raftkit.runtime.request;

import io.raftkit.model.RequestId;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.spi.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Holds the commands of sessions between two leaders, and proposes them again when the next leader is known. If they
 * were refused, their sessions would poll with pauses that double, and later commands would overtake them.
 *
 * <p>A session cannot withdraw a command while it waits for the answer. So for each leader, commands are held only
 * once, and briefly. They stay pending, which limits their bytes. Used on the apply loop.
 */
final class HeldCommands {
    private enum State {
        /** A leader became known, and no command was refused since. */
        READY,
        /** Ends when the next leader is known, or the time is up. */
        HOLDING,
        /** No leader was ever known, or the time is up. */
        REFUSING
    }

    private final List<RequestId> held = new ArrayList<>();
    private final NodeSettings settings;
    private final EventLoop apply;
    private final Lifecycle lifecycle;
    private final Availability availability;
    private final Consumer<RequestId> refuse;
    private State state = State.REFUSING;

    /** Counts the leaders, so that an outdated timer does nothing. */
    private long leaders;

    HeldCommands(
            NodeSettings settings,
            EventLoop apply,
            Lifecycle lifecycle,
            Availability availability,
            Consumer<RequestId> refuse) {
        this.settings = settings;
        this.apply = apply;
        this.lifecycle = lifecycle;
        this.availability = availability;
        this.refuse = refuse;
    }

    /** Takes a command that was refused for lack of a leader. Returns false if its client must get the refusal. */
    boolean tryHold(RequestId id) {
        if (state == State.REFUSING || !availability.expectsLeader()) {
            return false;
        }
        if (state == State.READY) {
            state = State.HOLDING;
            long begunAfter = leaders;
            apply.schedule(holdNanos(), lifecycle.guard(() -> {
                if (leaders == begunAfter) {
                    end(State.REFUSING).forEach(refuse);
                }
            }));
        }
        held.add(id);
        return true;
    }

    /**
     * Two fifths of an election timeout. A failed transfer lasts a whole one, and by default the session's next six
     * pauses then end just after it.
     */
    private long holdNanos() {
        return 2 * settings.config().electionTimeout().toNanos() / 5;
    }

    /** Returns the commands to propose again, in their order. */
    List<RequestId> leaderKnown() {
        leaders++;
        return end(State.READY);
    }

    private List<RequestId> end(State next) {
        state = next;
        List<RequestId> ended = List.copyOf(held);
        held.clear();
        return ended;
    }
}
