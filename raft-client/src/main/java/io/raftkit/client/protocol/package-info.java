/** Internal: the frames between a client and a port, and the parts that both ends use to exchange them. */
@NullMarked
package io.raftkit.client.protocol;

import org.jspecify.annotations.NullMarked;
