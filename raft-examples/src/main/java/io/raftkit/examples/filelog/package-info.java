/** Examples of your own stores: a log in one file, and snapshots in a directory. */
@NullMarked
package io.raftkit.examples.filelog;

import org.jspecify.annotations.NullMarked;
