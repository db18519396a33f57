/** Internal: the client's side of a session, and the format of its requests and responses. */
@NullMarked
package io.raftkit.session;

import org.jspecify.annotations.NullMarked;
