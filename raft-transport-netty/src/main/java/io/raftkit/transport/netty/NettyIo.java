package io.raftkit.transport.netty;

/** The socket implementation of Netty. */
public enum NettyIo {
    /** {@link #EPOLL} where it is available, else {@link #NIO}. */
    AUTO,
    /** Linux. Needs {@code netty-transport-native-epoll}, which is a dependency for x86-64 and ARM64. */
    EPOLL,
    /** Linux 5.14 or later. Needs Netty 4.2, and {@code netty-transport-native-io_uring}, which you have to add. */
    IO_URING,
    /** The JDK's NIO, on all platforms. */
    NIO
}
