/** Internal: plans and runs the jobs that change the groups of many hosts. */
@NullMarked
package io.raftkit.client.jobs;

import org.jspecify.annotations.NullMarked;
