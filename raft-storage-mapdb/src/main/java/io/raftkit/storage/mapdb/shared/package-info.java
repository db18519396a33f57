/**
 * Internal: the log of a host. Its batches hold sections of many replicas. {@code docs/internals/FORMATS.md} describes
 * them.
 */
@NullMarked
package io.raftkit.storage.mapdb.shared;

import org.jspecify.annotations.NullMarked;
