/** Internal: the versions and shapes that members have declared, and those in force (ADR 0055). */
@NullMarked
package io.raftkit.runtime.version;

import org.jspecify.annotations.NullMarked;
