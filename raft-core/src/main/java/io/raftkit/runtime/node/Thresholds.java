package io.raftkit.runtime.node;

/** The divisor by which a simulation shortens a node's long waits; 1 outside simulations. */
public record Thresholds(int divisor) {}
