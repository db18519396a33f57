/**
 * Seeded random workloads in virtual time, on nodes and hosts with default settings. They check how the library admits
 * commands: see {@link io.raftkit.system.workloads.Twins} and {@link io.raftkit.system.workloads.Comparison}.
 */
@NullMarked
package io.raftkit.system.workloads;

import org.jspecify.annotations.NullMarked;
