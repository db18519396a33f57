package io.raftkit.client.admin;

import io.raftkit.client.jobs.Hosts;
import io.raftkit.client.jobs.SurveyedGroup;
import io.raftkit.spi.SnapshotStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives the command line access to the {@link Hosts} inside a {@code RemoteHosts}, whose public API must not expose
 * that internal type.
 */
public final class HostsOfClient {
    /** {@link Hosts} from which a backup of a group can also be downloaded. */
    public interface WithBackups extends Hosts {
        /** Opens a backup of exactly this cluster, even if other clusters have the same group name. */
        CompletableFuture<SnapshotStream> backup(SurveyedGroup group);
    }

    private static volatile @Nullable Function<Object, WithBackups> finder;

    private HostsOfClient() {}

    /**
     * Registers the function that gets the hosts out of a {@code RemoteHosts}. That class calls this when it is loaded.
     */
    public static void findWith(Function<Object, WithBackups> ofRemoteHosts) {
        finder = ofRemoteHosts;
    }

    public static WithBackups of(Object remoteHosts) {
        return Objects.requireNonNull(finder).apply(remoteHosts);
    }
}
