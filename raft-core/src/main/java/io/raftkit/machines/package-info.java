/** Internal: how several state machines share the commands, events and snapshots of one log. */
@NullMarked
package io.raftkit.machines;

import org.jspecify.annotations.NullMarked;
