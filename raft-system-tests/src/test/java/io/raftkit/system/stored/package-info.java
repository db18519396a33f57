/**
 * Samples of every stored format. Each release has recorded them in {@code released/VERSION.zip}.
 *
 * <p>The recorded data depends on the commands, counts and state machines here. Do not change them; add a sample.
 */
@NullMarked
package io.raftkit.system.stored;

import org.jspecify.annotations.NullMarked;
