/** Internal: the parts of messages that other processes parse. */
@NullMarked
package io.raftkit.phrases;

import org.jspecify.annotations.NullMarked;
