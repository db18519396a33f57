/** Internal: join requests, detection of foreign clusters and stale disks, and the client addresses of members. */
@NullMarked
package io.raftkit.runtime.membership;

import org.jspecify.annotations.NullMarked;
