/** Internal: makes the pieces of a backup, which the client port and the HTTP server send on demand. */
@NullMarked
package io.raftkit.client.backup;

import org.jspecify.annotations.NullMarked;
