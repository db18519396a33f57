/** Internal: servers that join, other clusters that call, and the addresses of members. */
@NullMarked
package io.raftkit.runtime.membership;

import org.jspecify.annotations.NullMarked;
