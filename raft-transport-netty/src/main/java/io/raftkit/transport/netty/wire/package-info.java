/**
 * Internal: what every connection needs, between two nodes or between a client and a node. The handlers split bytes
 * into frames, send keep-alives, check the names in a certificate, and close the connection after a failure.
 *
 * <p>raft-client shares this package, so it must not depend on the rest of the transport.
 *
 * <p>A frame is its length (4 bytes, big-endian) and that many bytes of content. An empty frame is a keep-alive.
 */
@NullMarked
package io.raftkit.transport.netty.wire;

import org.jspecify.annotations.NullMarked;
