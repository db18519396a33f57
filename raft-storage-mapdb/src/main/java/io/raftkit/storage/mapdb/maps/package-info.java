/** Internal: opens the maps of a state so that they behave the same in every process. */
@NullMarked
package io.raftkit.storage.mapdb.maps;

import org.jspecify.annotations.NullMarked;
