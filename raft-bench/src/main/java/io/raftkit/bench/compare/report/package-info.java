/** Stores the results of a run, and shows them as tables, charts and pages. */
@NullMarked
package io.raftkit.bench.compare.report;

import org.jspecify.annotations.NullMarked;
