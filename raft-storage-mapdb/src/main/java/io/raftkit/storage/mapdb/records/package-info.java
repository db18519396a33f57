/** Internal: the records of a state on its pages, in the current format and in that of feature level 1. */
@NullMarked
package io.raftkit.storage.mapdb.records;

import org.jspecify.annotations.NullMarked;
