/** Internal: requests of clients, from the call to the answer: commands, queries, changes of members and leader. */
@NullMarked
package io.raftkit.runtime.request;

import org.jspecify.annotations.NullMarked;
