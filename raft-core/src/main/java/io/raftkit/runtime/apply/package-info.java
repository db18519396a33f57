/** Internal: applies committed entries to the state machine, and notices when that falls behind. */
@NullMarked
package io.raftkit.runtime.apply;

import org.jspecify.annotations.NullMarked;
