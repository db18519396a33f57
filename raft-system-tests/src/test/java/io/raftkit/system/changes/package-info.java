/** Generated changes of an application, each through every way of deploying it. */
@NullMarked
package io.raftkit.system.changes;

import org.jspecify.annotations.NullMarked;
