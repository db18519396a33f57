/** Internal: a ready leader proposes the commands of its state machine's timers. */
@NullMarked
package io.raftkit.runtime.timer;

import org.jspecify.annotations.NullMarked;
