/** Starts the processes of a comparison, runs their members, and connects them. */
@NullMarked
package io.raftkit.bench.compare.process;

import org.jspecify.annotations.NullMarked;
