/** Internal: checks this node's version and schemas, and declares them to the cluster. */
@NullMarked
package io.raftkit.runtime.upgrade;

import org.jspecify.annotations.NullMarked;
