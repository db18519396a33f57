/** A job queue with deadlines, a slow report, and messages to an outside system. */
@NullMarked
package io.raftkit.examples.jobs;

import org.jspecify.annotations.NullMarked;
