/** Tests of the source tree: layers, the boundary of the API, and the size of files and methods. */
@NullMarked
package io.raftkit.system.structure;

import org.jspecify.annotations.NullMarked;
