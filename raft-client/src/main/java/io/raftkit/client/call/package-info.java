/** Internal: the client's side: its calls, their routing, and its connections. */
@NullMarked
package io.raftkit.client.call;

import org.jspecify.annotations.NullMarked;
