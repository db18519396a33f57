/** A cluster of real nodes in the process of a test, on threads and in real time: {@link TestCluster}. */
@NullMarked
package io.raftkit.testkit.cluster;

import org.jspecify.annotations.NullMarked;
