package io.raftkit.runtime.node;

import io.raftkit.model.Risk;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.model.SnapshotProgress.Activity;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.RiskSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns failures of snapshots into risks, each until its activity succeeds. A transfer is repeated for as long as it is
 * needed, so its risk also ends when the attempts do. Sets no timer. From any thread.
 */
final class SnapshotFailures implements RiskSource {

    /**
     * Election timeouts without an attempt after which the failure of a transfer is forgotten: several times the
     * longest pause between two attempts.
     */
    private static final int TIMEOUTS_WITHOUT_ATTEMPT = 20;

    private record Failure(String cause, long count, long attemptedAt) {}

    private final NodeSettings settings;
    private final EventLoop clock;
    private final Map<Activity, Failure> failures = new EnumMap<>(Activity.class);

    SnapshotFailures(NodeSettings settings, EventLoop clock) {
        this.settings = settings;
        this.clock = clock;
    }

    synchronized void failed(Activity activity, Throwable cause) {
        Failure last = present(activity);
        failures.put(activity, new Failure(cause.toString(), last == null ? 1 : last.count() + 1, clock.nanoTime()));
    }

    /** Keeps the risk alive while a retry makes progress, because a long attempt may still fail at its end. */
    synchronized void progressed(SnapshotProgress progress) {
        Failure last = present(progress.activity());
        if (progress.activity() == Activity.SENDING && progress.doneBytes() == progress.totalBytes()) {
            succeeded(Activity.SENDING);
        } else if (last != null) {
            failures.put(progress.activity(), new Failure(last.cause(), last.count(), clock.nanoTime()));
        }
    }

    synchronized void succeeded(Activity activity) {
        failures.remove(activity);
    }

    private @Nullable Failure present(Activity activity) {
        Failure last = failures.get(activity);
        long limit =
                TIMEOUTS_WITHOUT_ATTEMPT * settings.config().electionTimeout().toNanos();
        return last == null || activity == Activity.TAKING || clock.nanoTime() - last.attemptedAt() < limit
                ? last
                : null;
    }

    @Override
    public synchronized List<Risk> risks() {
        List<Risk> risks = new ArrayList<>();
        for (Activity activity : failures.keySet()) {
            Failure last = present(activity);
            // Sending fails once if a newer snapshot replaces the one that is being sent.
            if (last != null && (activity != Activity.SENDING || last.count() > 1)) {
                risks.add(new Risk(Risk.Kind.SNAPSHOTS_FAIL, settings + " " + describe(activity, last.cause())));
            }
        }
        return risks;
    }

    private static String describe(Activity activity, String cause) {
        return switch (activity) {
            case TAKING ->
                "could not take its last snapshot: " + cause + ". Backups, new members and a short log need"
                        + " snapshots: fix the cause, then run 'raftkit snapshot take' there";
            case SENDING ->
                "cannot send a snapshot that another member needs: " + cause
                        + ". Check its snapshot store, or transfer the leadership";
            case RECEIVING ->
                "cannot store the snapshot that it needs to catch up: " + cause
                        + ". Check the space and the permissions of its snapshot store";
        };
    }
}
