package io.raftkit.consensus;

import java.time.Duration;

/**
 * When a server with empty stores may bootstrap a cluster.
 *
 * @param isAllowed false if it only ever becomes a member of an existing one
 * @param listening how long a server that lists only itself first waits for a call from its former cluster
 */
public record BootstrapPolicy(boolean isAllowed, Duration listening) {
    /** Bootstraps as soon as all initial members agree. */
    public static final BootstrapPolicy AT_ONCE = new BootstrapPolicy(true, Duration.ZERO);
}
