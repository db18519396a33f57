/**
 * Internal: notices when members give different results, and lets hashes of their states decide whether they differ.
 */
@NullMarked
package io.raftkit.runtime.divergence;

import org.jspecify.annotations.NullMarked;
