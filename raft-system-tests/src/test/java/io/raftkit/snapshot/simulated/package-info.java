/** A simulated snapshot store that a node takes for one of RaftKit's own. */
@NullMarked
package io.raftkit.snapshot.simulated;

import org.jspecify.annotations.NullMarked;
