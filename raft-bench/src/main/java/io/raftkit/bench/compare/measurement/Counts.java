package io.raftkit.bench.compare.measurement;

/**
 * Costs of a request that depend little on the speed of the machine, summed over members, clients and load generator.
 * The record's components are fields of {@code results.json}; each is -1 if it is unknown.
 *
 * @param allocatedBytes on the heaps of all JVMs; not direct or native memory, such as that of RocksDB and etcd
 * @param readWriteCalls {@code syscr} plus {@code syscw} of {@code /proc/PID/io}: the families of {@code read} and
 *     {@code write} on files, sockets, pipes and eventfds, but not {@code send}, {@code recv}, syncs or waits. {@code
 *     sendfile} and {@code copy_file_range} count twice
 * @param contextSwitches voluntary and involuntary, of the threads that are alive at the end of the window
 */
public record Counts(double allocatedBytes, double readWriteCalls, double contextSwitches) {}
