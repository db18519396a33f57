/** Server processes in ordinary use for an hour, whose use of resources must level off. */
@NullMarked
package io.raftkit.system.steady;

import org.jspecify.annotations.NullMarked;
