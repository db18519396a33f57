package io.raftkit.coordination.spring;

import io.raftkit.coordination.Candidacy;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Leadership;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Campaigns for a {@link Leadership} while the application context runs, and publishes {@link Gained} and {@link Lost}.
 * The property {@code raftkit.coordination.leadership} creates one election; declare further elections as beans.
 *
 * <p>The two events alternate, on the thread of the candidacy: see {@link Leadership.Listener}.
 *
 * <p>If the leader's process stalls, {@code LeaderElection.isLeader()} turns false before another instance can lead,
 * while {@code Lost} may come later. After a revocation, the next leader waits for the synchronous listeners of
 * {@code Lost}, up to the session timeout.
 */
public final class LeaderElection implements SmartLifecycle {
    /**
     * The event that this instance leads.
     *
     * @param token the fencing token, greater than that of every earlier leader
     */
    public record Gained(String name, long token) {}

    /**
     * The event that this instance no longer leads. At shutdown it is published before any bean is destroyed.
     */
    public record Lost(String name) {}

    private final @Nullable Leadership leadership; // null from a mock, which never leads
    private final String name;
    private final ApplicationEventPublisher events;
    private volatile @Nullable Candidacy candidacy;

    /** Creates an election for the leadership with this name. The context starts it. */
    public LeaderElection(Coordination coordination, String name, ApplicationEventPublisher events) {
        this.leadership = coordination.leadership(name);
        this.name = name;
        this.events = events;
    }

    /** Whether this instance is certain to hold the {@link Leadership} now. The check is local. */
    public boolean isLeader() {
        Candidacy present = candidacy;
        return present != null && present.isLeader();
    }

    @Override
    public synchronized void start() {
        if (candidacy == null && leadership != null) {
            candidacy = leadership.campaign(new Leadership.Listener() {
                @Override
                public void gained(long token) {
                    events.publishEvent(new Gained(name, token));
                }

                @Override
                public void lost() {
                    events.publishEvent(new Lost(name));
                }
            });
        }
    }

    @Override
    public synchronized void stop() {
        Candidacy present = candidacy;
        candidacy = null;
        if (present != null) {
            present.close();
        }
    }

    @Override
    public boolean isRunning() {
        return candidacy != null;
    }
}
