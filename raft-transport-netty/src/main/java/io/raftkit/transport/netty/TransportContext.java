package io.raftkit.transport.netty;

import io.raftkit.spi.Transport.Receiver;
import io.raftkit.transport.netty.wire.TransportLog;
import java.util.function.Supplier;

/**
 * Shared by all connections of one transport.
 *
 * @param membership returns the current membership; call it only on the event loop
 * @param receiver takes received messages
 * @param unknownFields counts messages of newer versions
 */
record TransportContext(
        NettyOptions options,
        TransportLog log,
        Supplier<Membership> membership,
        Receiver receiver,
        UnknownFieldCounter unknownFields) {

    TransportContext(NettyOptions options, TransportLog log, Supplier<Membership> membership, Receiver receiver) {
        this(options, log, membership, receiver, new UnknownFieldCounter(log, System::nanoTime));
    }
}
