/** Internal: sends entries to followers, and installs the leader's snapshots. */
@NullMarked
package io.raftkit.runtime.replication;

import org.jspecify.annotations.NullMarked;
