/** Internal: the parts of messages that other processes parse, and small functions on texts and failures. */
@NullMarked
package io.raftkit.phrases;

import org.jspecify.annotations.NullMarked;
