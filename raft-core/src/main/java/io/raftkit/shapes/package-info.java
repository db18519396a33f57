/** Internal: the schemas of commands and states. Codecs provide them, and the cluster records them (ADR 0055). */
@NullMarked
package io.raftkit.shapes;

import org.jspecify.annotations.NullMarked;
