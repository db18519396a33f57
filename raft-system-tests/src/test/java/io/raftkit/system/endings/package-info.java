/** Takes correct applications through three releases, with every combination of clean stops and kills. */
@NullMarked
package io.raftkit.system.endings;

import org.jspecify.annotations.NullMarked;
