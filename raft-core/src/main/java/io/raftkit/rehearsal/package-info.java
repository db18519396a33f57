/** Internal: loads the code of an election before the first failover needs it. */
@NullMarked
package io.raftkit.rehearsal;

import org.jspecify.annotations.NullMarked;
