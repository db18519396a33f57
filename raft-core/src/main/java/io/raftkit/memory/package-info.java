/** In-memory stores and transport, for first steps, tests and clusters within one process. */
@NullMarked
package io.raftkit.memory;

import org.jspecify.annotations.NullMarked;
