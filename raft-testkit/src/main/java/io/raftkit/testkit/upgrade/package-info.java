/** Tests of the upgrade from one version of an application to the next: begin with {@link io.raftkit.testkit.upgrade.Upgrade}. */
@NullMarked
package io.raftkit.testkit.upgrade;

import org.jspecify.annotations.NullMarked;
