/** Internal: a page store with atomic commits, on which MapDB's collections are stored. */
@NullMarked
package io.raftkit.storage.mapdb.pages;

import org.jspecify.annotations.NullMarked;
