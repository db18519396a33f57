/** Internal: computes checksums of results and events, and hashes of states, so that members can be compared. */
@NullMarked
package io.raftkit.runtime.checksum;

import org.jspecify.annotations.NullMarked;
