/**
 * Swarm testing of the product's features: each seed adds a random subset of them to the testkit's simulation of nodes
 * or hosts, with all its faults and oracles. {@link io.raftkit.system.swarm.Swarm} describes a run, and {@link
 * io.raftkit.system.swarm.FeatureKind} lists the features.
 */
@NullMarked
package io.raftkit.system.swarm;

import org.jspecify.annotations.NullMarked;
