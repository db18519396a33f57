/** Internal: the log in segment files: recovery, writing in batches, reading and compaction. */
@NullMarked
package io.raftkit.storage.mapdb.log;

import org.jspecify.annotations.NullMarked;
