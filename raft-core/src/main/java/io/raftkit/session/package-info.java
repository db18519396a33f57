/**
 * Internal: the client's side of a session, and the format of its requests and responses. The server's side is in
 * {@code runtime.session}.
 *
 * <pre>
 *   SessionOpening ─▶ ClientSession        sends commands, handles their answers, ends the session
 *                       ├ CommandWindow    the commands without an answer, and which of them to send again
 *                       ├ Renewal          keep-alive requests, and how long the session certainly lasts
 *                       ├ ResultRetention  makes the cluster keep the results that handles may ask for
 *                       ├ CallerLocks      finds the deadlock of a bulk load under a lock
 *                       ├ RetransmissionTimer
 *                       └ Deadlines ─▶ Handle ─▶ OutcomeQuery
 *   Subscription ─▶ EventDispatcher        follow the events of a state machine; they need no session
 * </pre>
 *
 * <p>All requests and timers go through a {@link io.raftkit.spi.SessionLink}, so the same code runs in a node, in a
 * client and in the simulation.
 */
@NullMarked
package io.raftkit.session;

import org.jspecify.annotations.NullMarked;
