/** A typed API for commands, queries and results, built on the byte-oriented API of sessions and nodes. */
@NullMarked
package io.raftkit.typed;

import org.jspecify.annotations.NullMarked;
