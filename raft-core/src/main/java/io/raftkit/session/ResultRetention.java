package io.raftkit.session;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.session.SessionRequest.KeepAlive;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.List;

/**
 * Asks the cluster to keep the results of commands that have a {@link Handle}. Until the cluster confirms, the
 * {@link CommandWindow} does not acknowledge those results, because an acknowledgement would discard them.
 */
final class ResultRetention {
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final ClientSession session;
    private final SessionLink link;

    // Guarded by the session.
    private final CommandWindow window;
    private boolean isBusy;

    ResultRetention(ClientSession session, CommandWindow window, SessionLink link) {
        this.session = session;
        this.window = window;
        this.link = link;
    }

    /**
     * Schedules the requests to keep results, unless earlier ones are in flight. The caller holds the session's lock.
     */
    void begin() {
        if (!isBusy) {
            again();
        }
    }

    /** Like {@link #begin}, but also sends while earlier requests are in flight, because those may be lost. */
    void again() {
        if (window.hasResultsToKeep()) {
            isBusy = true;
            link.schedule(Duration.ZERO, this::send);
        }
    }

    private void send() {
        List<KeepAlive> requests;
        synchronized (session) {
            requests = window.requestsToKeep(session.id());
            isBusy = !requests.isEmpty();
        }
        for (KeepAlive request : requests) {
            boolean isLast = request.equals(requests.getLast());
            var _ = link.applyRequest(request.encode())
                    .whenComplete((applied, failure) ->
                            answered(request, failure == null || failure instanceof InvalidRequestException, isLast));
        }
    }

    /**
     * Handles the response to a request to keep results. A request that was refused as invalid also counts as settled
     * and is not repeated, because losing a result is better than blocking the session.
     */
    private void answered(KeepAlive request, boolean isSettled, boolean isLast) {
        synchronized (session) {
            if (isSettled) {
                window.kept(request);
            }
            if (isLast && isSettled) {
                isBusy = false;
                begin();
            } else if (isLast) {
                link.scheduleRetry(RETRY_DELAY, this::send);
            }
        }
    }
}
