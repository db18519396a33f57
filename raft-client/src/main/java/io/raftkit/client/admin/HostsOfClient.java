package io.raftkit.client.admin;

import io.raftkit.deployment.Hosts;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives the command line the {@link Hosts} behind a {@code RemoteHosts}, whose public methods must not show it. */
public final class HostsOfClient {
    private static volatile @Nullable Function<Object, Hosts> finder;

    private HostsOfClient() {}

    /** Called once by {@code RemoteHosts}. */
    public static void findWith(Function<Object, Hosts> ofRemoteHosts) {
        finder = ofRemoteHosts;
    }

    public static Hosts of(Object remoteHosts) {
        return Objects.requireNonNull(finder).apply(remoteHosts);
    }
}
