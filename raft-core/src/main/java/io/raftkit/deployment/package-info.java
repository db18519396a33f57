/** Internal: what the hosts of a deployment report, and the steps that change their replicas. */
@NullMarked
package io.raftkit.deployment;

import org.jspecify.annotations.NullMarked;
