/** Internal: tunnels newer message types through transports that do not know them. */
@NullMarked
package io.raftkit.codec.packing;

import org.jspecify.annotations.NullMarked;
