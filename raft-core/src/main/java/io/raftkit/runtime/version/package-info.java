/** Internal: the versions and schemas that members have declared, and the active ones (ADR 0055). */
@NullMarked
package io.raftkit.runtime.version;

import org.jspecify.annotations.NullMarked;
