/** Internal: the rules of administration. HTTP and the client port only decode, authorize, call them, and encode. */
@NullMarked
package io.raftkit.client.admin;

import org.jspecify.annotations.NullMarked;
