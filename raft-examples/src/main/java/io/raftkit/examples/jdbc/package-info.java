/** Examples of your own stores: a log and snapshots in a database, through JDBC. */
@NullMarked
package io.raftkit.examples.jdbc;

import org.jspecify.annotations.NullMarked;
