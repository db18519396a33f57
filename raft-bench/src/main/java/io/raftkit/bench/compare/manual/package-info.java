/** Measures the sections of {@code docs/reference/PERFORMANCE.md}, and writes that page. */
@NullMarked
package io.raftkit.bench.compare.manual;

import org.jspecify.annotations.NullMarked;
