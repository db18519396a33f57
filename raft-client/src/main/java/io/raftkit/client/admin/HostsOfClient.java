package io.raftkit.client.admin;

import io.raftkit.client.call.PortHosts;
import io.raftkit.deployment.Hosts;
import io.raftkit.deployment.SurveyedGroup;
import io.raftkit.spi.SnapshotStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives the command line the {@link Hosts} behind a {@code RemoteHosts}, whose public methods must not show it. */
public final class HostsOfClient {
    private static volatile @Nullable Function<Object, PortHosts> finder;

    private HostsOfClient() {}

    /** Called once by {@code RemoteHosts}. */
    public static void findWith(Function<Object, PortHosts> ofRemoteHosts) {
        finder = ofRemoteHosts;
    }

    /** Opens a backup of this cluster, whichever others have its name. */
    public static CompletableFuture<SnapshotStream> backup(Object remoteHosts, SurveyedGroup group) {
        return Objects.requireNonNull(finder).apply(remoteHosts).backup(group);
    }

    public static Hosts of(Object remoteHosts) {
        return Objects.requireNonNull(finder).apply(remoteHosts);
    }
}
