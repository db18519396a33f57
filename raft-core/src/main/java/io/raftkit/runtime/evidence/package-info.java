/**
 * Internal: what the members state in the log about their results and states, and the verdicts that follow (ADR 0031).
 * All of it is a pure function of the log: it uses no clock, thread or store.
 */
@NullMarked
package io.raftkit.runtime.evidence;

import org.jspecify.annotations.NullMarked;
