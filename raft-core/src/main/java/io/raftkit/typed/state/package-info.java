/** Internal: makes a declared state immutable, and streams it to and from snapshots as JSON (ADR 0056). */
@NullMarked
package io.raftkit.typed.state;

import org.jspecify.annotations.NullMarked;
