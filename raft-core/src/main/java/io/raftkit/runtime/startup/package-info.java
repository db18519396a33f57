/** Internal: whether the stores of a node belong together, and what the node starts from. */
@NullMarked
package io.raftkit.runtime.startup;

import org.jspecify.annotations.NullMarked;
