/** Internal: the server's side of a client's connection. */
@NullMarked
package io.raftkit.client.port;

import org.jspecify.annotations.NullMarked;
