/** Simulated runs of whole clusters, one for each seed. */
@NullMarked
package io.raftkit.system.seeds;

import org.jspecify.annotations.NullMarked;
