/** Recovers a cluster that has lost the majority of its voters permanently, from the data of one survivor. */
@NullMarked
package io.raftkit.recovery;

import org.jspecify.annotations.NullMarked;
