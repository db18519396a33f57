/** Internal: finds corrupt files, and replaces a state by another member's snapshot. */
@NullMarked
package io.raftkit.runtime.repair;

import org.jspecify.annotations.NullMarked;
