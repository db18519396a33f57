package io.raftkit.runtime.node;

/** A simulation divides the long waits of a node by this number, so that it reaches their ends. Otherwise it is 1. */
public record Thresholds(int divisor) {}
