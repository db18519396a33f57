/**
 * Examples of your own stores: a log and snapshots in a database, through JDBC. {@link
 * io.raftkit.examples.jdbc.SqliteStateMachine} keeps the state itself in a database, and needs none of these stores.
 *
 * <p>The stores notice a lost connection at their next call, and then act as follows:
 *
 * <ul>
 *   <li>If nothing was uncommitted, they reconnect.
 *   <li>If the database is still down, they wait and report a risk. After a minute, the log stops the node, and the
 *       snapshot store fails that call.
 *   <li>If changes were uncommitted, or the commit got no answer, the log stops the node, which you must restart. In
 *       the snapshot store, at most that snapshot fails.
 *   <li>If another process has claimed the store, or the database has lost commits, the log stops the node. The
 *       snapshot store fails all calls, and the node reports a risk.
 * </ul>
 *
 * <p>Until an idle store has reconnected, its lock does not keep out a second process with the same node id.
 */
@NullMarked
package io.raftkit.examples.jdbc;

import org.jspecify.annotations.NullMarked;
