/**
 * Internal: the parts of a node that all others use: settings, event loops, inbox, peers and log; whether the node runs
 * and is available; its events and measurements; the policy for a full disk.
 */
@NullMarked
package io.raftkit.runtime.node;

import org.jspecify.annotations.NullMarked;
