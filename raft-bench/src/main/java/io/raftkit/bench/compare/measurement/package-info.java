/** The scenario of a measurement, its result, and the machine that it ran on. */
@NullMarked
package io.raftkit.bench.compare.measurement;

import org.jspecify.annotations.NullMarked;
