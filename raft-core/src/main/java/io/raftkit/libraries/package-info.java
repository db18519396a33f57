/** Internal: the libraries that RaftKit needs, and the explanation of an error when one of them does not fit. */
@NullMarked
package io.raftkit.libraries;

import org.jspecify.annotations.NullMarked;
