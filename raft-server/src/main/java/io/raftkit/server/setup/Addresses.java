package io.raftkit.server.setup;

import io.raftkit.transport.netty.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and classifies the addresses of a server. */
public final class Addresses {
    public static final String LOOPBACK = "127.0.0.1";

    private static final Pattern FORM = Pattern.compile("(\\[[0-9A-Fa-f:.%a-z]+]|[^\\[\\]:\\s]*):([0-9]{1,5})");
    private static final int MAX_PORT = 65_535;

    private Addresses() {}

    /** Parses {@code host:port}. An empty host is loopback; an IPv6 address is in brackets. */
    public static HostPort parse(String text) {
        return parse(text, 1);
    }

    /** Parses an address whose port may be 0, which lets the system choose one. */
    public static HostPort parseListening(String text) {
        return parse(text, 0);
    }

    private static HostPort parse(String text, int lowestPort) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "expected \"host:port\", or \":port\" for loopback, not \"" + text + "\"");
        }
        int port = Integer.parseInt(matcher.group(2));
        if (port < lowestPort || port > MAX_PORT) {
            throw new IllegalArgumentException("the port must be " + lowestPort + " to " + MAX_PORT + ", not " + port);
        }
        HostPort address = HostPort.parse(text);
        return address.host().isEmpty() ? new HostPort(LOOPBACK, port) : address;
    }

    /** Looks the host name up; the result is unresolved if the name is unknown. */
    public static InetSocketAddress resolve(HostPort address) {
        return new InetSocketAddress(address.host(), address.port());
    }

    /** Whether the address resolves to loopback; false if the name is unknown. */
    public static boolean isLoopback(HostPort address) {
        InetAddress host = resolve(address).getAddress();
        return host != null && host.isLoopbackAddress();
    }

    /** Whether this is a wildcard address, which stands for all addresses of the host. */
    public static boolean isEveryAddress(HostPort address) {
        InetAddress host = resolve(address).getAddress();
        return host != null && host.isAnyLocalAddress();
    }
}
