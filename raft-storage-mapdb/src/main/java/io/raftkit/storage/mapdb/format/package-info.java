/** Internal: the bytes of a log: segment headers, batches and seals. {@code docs/STORAGE.md} describes them. */
@NullMarked
package io.raftkit.storage.mapdb.format;

import org.jspecify.annotations.NullMarked;
