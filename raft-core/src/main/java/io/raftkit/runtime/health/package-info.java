/** Internal: the health, the risks and the gauges of a node. */
@NullMarked
package io.raftkit.runtime.health;

import org.jspecify.annotations.NullMarked;
