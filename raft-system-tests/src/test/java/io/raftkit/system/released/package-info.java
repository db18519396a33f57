/** Holds this build against the last release. See {@code docs/internals/RELEASING.md}. */
@NullMarked
package io.raftkit.system.released;

import org.jspecify.annotations.NullMarked;
