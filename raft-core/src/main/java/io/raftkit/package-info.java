/**
 * The API for applications: build a node, propose commands, query, change members. Read it in this order:
 *
 * <ol>
 *   <li>{@link io.raftkit.spi.StateMachine} is the part that you write. With {@link io.raftkit.typed.Protocol}, its
 *       commands are records instead of bytes.
 *   <li>{@link RaftNodeBuilder} combines it with a log, a snapshot store and a transport into a {@link RaftNode}.
 *       {@link RaftModule} does the same with Dagger, and {@code RaftServer} of raft-server chooses the parts for you.
 *   <li>{@link Session} proposes commands, so that each is applied once.
 *   <li>{@link RaftAccess} has the queries of a node or remote client, and {@link Consistency} says how fresh their
 *       answers are.
 *   <li>{@link io.raftkit.error.RaftException} says whether you may retry a failed request.
 *   <li>{@link Administration} changes the members, and transfers the leadership.
 * </ol>
 *
 * <p>You need {@link StateMachines} only for several state machines on one log, and {@link RaftHost} only for many Raft
 * groups in one process.
 *
 * <p>In all packages, "§5.2" cites a section of the <a href="https://raft.github.io/raft.pdf">Raft paper</a>, and
 * "diss. 6.4" a section of Diego Ongaro's dissertation,
 * <a href="https://github.com/ongardie/dissertation">Consensus: Bridging Theory and Practice</a>.
 */
@NullMarked
package io.raftkit;

import org.jspecify.annotations.NullMarked;
