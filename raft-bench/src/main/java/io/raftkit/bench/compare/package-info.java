/**
 * Measures RaftKit and other Raft libraries with the same workload: each in its own JVM, in rounds that alternate
 * between them. This package has the commands, and the types that a library implements to take part.
 */
@NullMarked
package io.raftkit.bench.compare;

import org.jspecify.annotations.NullMarked;
