/** A replicated counter: in one process, as a server, and with its clients. */
@NullMarked
package io.raftkit.examples.quickstart;

import org.jspecify.annotations.NullMarked;
