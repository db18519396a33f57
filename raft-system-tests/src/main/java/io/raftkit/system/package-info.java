/** Internal: tests that span modules. They are all in {@code src/test}. */
@NullMarked
package io.raftkit.system;

import org.jspecify.annotations.NullMarked;
