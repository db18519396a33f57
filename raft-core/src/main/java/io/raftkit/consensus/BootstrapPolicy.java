package io.raftkit.consensus;

import java.time.Duration;

/**
 * When a server with empty stores may bootstrap a cluster.
 *
 * @param isAllowed false if the server may only become a member of an existing cluster
 * @param listening how long a server whose member list contains only itself waits before it bootstraps, in case a
 *     member of its former cluster connects
 */
public record BootstrapPolicy(boolean isAllowed, Duration listening) {
    /** Bootstraps as soon as all initial members agree. */
    public static final BootstrapPolicy AT_ONCE = new BootstrapPolicy(true, Duration.ZERO);
}
