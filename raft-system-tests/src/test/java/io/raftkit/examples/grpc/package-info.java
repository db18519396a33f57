/** A transport on gRPC, as an example to copy, and its tests. */
@NullMarked
package io.raftkit.examples.grpc;

import org.jspecify.annotations.NullMarked;
