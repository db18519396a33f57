/** Internal: packs messages for transports that are older than they are. */
@NullMarked
package io.raftkit.codec.packing;

import org.jspecify.annotations.NullMarked;
