/** Tests that the README and the pages in docs/ say what the code does. */
@NullMarked
package io.raftkit.system.manual;

import org.jspecify.annotations.NullMarked;
