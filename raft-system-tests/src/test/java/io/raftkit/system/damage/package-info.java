/** Damaged snapshots and states, in real files and virtual time. */
@NullMarked
package io.raftkit.system.damage;

import org.jspecify.annotations.NullMarked;
