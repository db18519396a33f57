/** Internal: the bytes of one node's log in headers and batches. {@code docs/internals/FORMATS.md} describes them. */
@NullMarked
package io.raftkit.storage.mapdb.format;

import org.jspecify.annotations.NullMarked;
