/** A state on disk in RocksDB, for large or busy states. Start with {@code RocksDbStateMachine}. */
@NullMarked
package io.raftkit.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
