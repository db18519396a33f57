/**
 * Messages over TCP with Netty.
 *
 * <p>Each server connects to every other member. It sends messages only on the connections that it opened:
 *
 * <pre>
 *   n1                                                        n2
 *   PeerConnection ── Hello{n1 to n2, group, cluster, ..} ──▶ AcceptorHandshake
 *   DialerHandshake ◀────── Welcome or Refused{reason} ────── AcceptorHandshake
 *   PeerConnection ── message ── message ── message ────────▶ InboundMessageHandler ──▶ Receiver
 *   KeepAlive ◀──────────── keep-alives when idle ──────────▶ KeepAlive
 * </pre>
 *
 * <p>Snapshots are sent on a second connection, which is opened when there is one to send, if the other side has
 * protocol version 2 or later. So a snapshot never delays a heartbeat.
 *
 * <p><b>Flow control.</b> All queues are bounded. If the queue for a slow peer is full, the transport drops superseded
 * heartbeats first, then new messages, and tells the node. While the node does not keep up with received messages, the
 * transport stops reading from the sockets. A peer that does not read, sends too slowly or violates the protocol is
 * disconnected, and other connections are not affected.
 *
 * <p><b>Servers that are not members.</b> When a server connects, this one connects back, and can answer it for as long
 * as it is connected. It may be a server that is about to join, one that was removed and does not know it yet, or the
 * leader of a configuration that has not arrived here. Servers of another cluster or group are refused. If the address
 * of a server is unknown or does not answer, the one that it announces in its {@code Hello} is tried.
 *
 * <p><b>Addresses.</b> A server is recognised by its id and cluster, not by its address. While it does not answer, its
 * address in the configuration, the one that the user has named at the start, and the one that it announces take turns.
 * Names are looked up at each attempt, and the first of their IP addresses that accepts is used.
 *
 * <p><b>Lost connections</b> are reported to the receiver at once: when a process dies, the other servers know before
 * its next heartbeat is due.
 *
 * <p><b>Security.</b> With {@link io.raftkit.transport.netty.TlsOptions} every connection uses TLS 1.3. Both sides
 * present certificates, and a server whose certificate does not contain its node id is refused. Without TLS only
 * loopback addresses are used, unless the options allow plain text.
 *
 * <p>Subpackages: {@code wire} has the handlers that raft-client uses too, {@code tls} has TLS.
 */
@NullMarked
package io.raftkit.transport.netty;

import org.jspecify.annotations.NullMarked;
