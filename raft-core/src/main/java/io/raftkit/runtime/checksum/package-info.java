/** Internal: notices when the state machines of members give different results or events for the same entries. */
@NullMarked
package io.raftkit.runtime.checksum;

import org.jspecify.annotations.NullMarked;
