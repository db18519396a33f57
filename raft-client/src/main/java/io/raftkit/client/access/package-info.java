/** Who may do what, at every port of a server. Internal. */
@NullMarked
package io.raftkit.client.access;

import org.jspecify.annotations.NullMarked;
