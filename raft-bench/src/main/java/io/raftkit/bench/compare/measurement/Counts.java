package io.raftkit.bench.compare.measurement;

/**
 * Costs of a request that depend little on the speed of the machine, summed over members, clients and load generator.
 * The record's components are fields of {@code results.json}; each is -1 if it is unknown.
 *
 * @param allocatedBytes on the heaps of all JVMs
 * @param readWriteCalls {@code syscr} plus {@code syscw} of {@code /proc/PID/io}: the families of {@code read} and
 *     {@code write}, but not {@code send}, {@code recv}, syncs or waits
 * @param contextSwitches voluntary and involuntary, of the threads that are alive at the end of the window
 */
public record Counts(double allocatedBytes, double readWriteCalls, double contextSwitches) {}
