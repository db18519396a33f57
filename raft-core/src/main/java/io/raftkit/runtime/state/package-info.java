/** Internal: the application's state machine as a node sees it: on the heap or on disk, and used by one node only. */
@NullMarked
package io.raftkit.runtime.state;

import org.jspecify.annotations.NullMarked;
