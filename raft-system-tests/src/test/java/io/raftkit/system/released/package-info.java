/** Holds this build against the releases: their API, their tests, and their servers. See {@code docs/internals/RELEASING.md}. */
@NullMarked
package io.raftkit.system.released;

import org.jspecify.annotations.NullMarked;
