/** Internal: the shapes of commands and states, as codecs describe them and a cluster records them (ADR 0055). */
@NullMarked
package io.raftkit.shapes;

import org.jspecify.annotations.NullMarked;
