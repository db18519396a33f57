/**
 * Runs combinations of state machines, adapters, ways in and wirings through a whole life of a cluster.
 *
 * <p>Each component of {@code Cell} is a dimension. A new adapter joins with one more constant in its dimension, and a
 * new kind of module with one more component. {@code Outcome} says what to expect of a cell.
 */
@NullMarked
package io.raftkit.system.matrix;

import org.jspecify.annotations.NullMarked;
