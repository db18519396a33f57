/** Internal: runs the scenarios of an upgrade in virtual time, and compares all that the versions return. */
@NullMarked
package io.raftkit.testkit.upgrade.run;

import org.jspecify.annotations.NullMarked;
