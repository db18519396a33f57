/** The simulation of nodes and hosts with default timeouts and limits on slow links that lose nothing. */
@NullMarked
package io.raftkit.system.links;

import org.jspecify.annotations.NullMarked;
