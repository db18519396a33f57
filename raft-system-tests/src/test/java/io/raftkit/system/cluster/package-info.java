/** The testkit's cluster with the adapters of the other modules. */
@NullMarked
package io.raftkit.system.cluster;

import org.jspecify.annotations.NullMarked;
