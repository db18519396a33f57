/** Internal: which log belongs to a node, also after that log has moved to another store. */
@NullMarked
package io.raftkit.runtime.identity;

import org.jspecify.annotations.NullMarked;
