/** Internal: the treatment of damaged files that logs, snapshots and states share. */
@NullMarked
package io.raftkit.damage;

import org.jspecify.annotations.NullMarked;
