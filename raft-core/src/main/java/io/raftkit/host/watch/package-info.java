/** Internal: failure detection between hosts, so that idle groups need no heartbeats of their own. */
@NullMarked
package io.raftkit.host.watch;

import org.jspecify.annotations.NullMarked;
