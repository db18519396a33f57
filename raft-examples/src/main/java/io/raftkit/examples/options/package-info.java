/** Types of options that several commands share. */
@NullMarked
package io.raftkit.examples.options;

import org.jspecify.annotations.NullMarked;
