/**
 * Internal: a backup as a sequence of pieces, which the client port and the HTTP server send on demand. A piece is its
 * kind (1 byte) and its content:
 *
 * <pre>
 *   WAITING*  DESCRIPTION  STATE*      or, in place of any piece:  FAILURE
 * </pre>
 */
@NullMarked
package io.raftkit.backup;

import org.jspecify.annotations.NullMarked;
