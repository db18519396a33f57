/** Tests that the simulations find bugs that are planted into the production code. */
@NullMarked
package io.raftkit.system.planted;

import org.jspecify.annotations.NullMarked;
