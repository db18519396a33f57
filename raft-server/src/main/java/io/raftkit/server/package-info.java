/** A complete server around a state machine. Start with {@link io.raftkit.server.RaftServer}. */
@NullMarked
package io.raftkit.server;

import org.jspecify.annotations.NullMarked;
