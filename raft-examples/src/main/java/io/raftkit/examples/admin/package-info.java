/** Commands that inspect and administer a running cluster, over HTTP or through its client ports. */
@NullMarked
package io.raftkit.examples.admin;

import org.jspecify.annotations.NullMarked;
