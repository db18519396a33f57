/** Internal: the parts of messages that other processes parse, and the format of durations in messages. */
@NullMarked
package io.raftkit.phrases;

import org.jspecify.annotations.NullMarked;
