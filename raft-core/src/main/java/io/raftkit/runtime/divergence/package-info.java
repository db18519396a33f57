/**
 * Internal: puts this node's results and hashes into the log, and follows the verdicts that the log gives.
 */
@NullMarked
package io.raftkit.runtime.divergence;

import org.jspecify.annotations.NullMarked;
