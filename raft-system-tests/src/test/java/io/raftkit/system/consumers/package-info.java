/** Small applications that use the packaged modules beside other libraries, in the versions that Maven selects. */
@NullMarked
package io.raftkit.system.consumers;

import org.jspecify.annotations.NullMarked;
