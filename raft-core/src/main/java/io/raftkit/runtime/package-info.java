/**
 * Internal: runs the consensus core against the ports. {@code NodeRuntime} starts and closes a node, {@code RaftLoop}
 * steps the core, and {@code EffectPerformer} performs its effects. Programs use only
 * {@link ThreadEventLoops}.
 */
@NullMarked
package io.raftkit.runtime;

import org.jspecify.annotations.NullMarked;
