/** Internal: the libraries and the direct memory that RaftKit needs, and the errors if these do not fit. */
@NullMarked
package io.raftkit.libraries;

import org.jspecify.annotations.NullMarked;
