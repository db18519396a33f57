/** Changing stores, and beginning with existing data. */
@NullMarked
package io.raftkit.system.stores;

import org.jspecify.annotations.NullMarked;
