/** The settings of a server: as the user gave them, and checked. Internal. */
@NullMarked
package io.raftkit.server.settings;

import org.jspecify.annotations.NullMarked;
