package io.raftkit.model;

import java.util.regex.Pattern;

/**
 * A server and its address.
 *
 * @param address the address in the transport's format, for instance {@code host:port}; 1 to 512 printable characters
 */
public record Endpoint(NodeId id, String address) {
    private static final int MAX_LENGTH = 512;

    /** Characters that could forge a line of a log, or change how a terminal shows it. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    public Endpoint {
        if (!isAddress(address)) {
            throw new IllegalArgumentException("the address of " + id + " must be 1 to " + MAX_LENGTH
                    + " printable characters, not '" + printable(address) + "'");
        }
    }

    /** Whether a server can have this address. */
    static boolean isAddress(String text) {
        return !text.isBlank()
                && text.length() <= MAX_LENGTH
                && (isPrintableAscii(text) || !UNPRINTABLE.matcher(text).find());
    }

    /** Avoids a matcher for the usual address, which a client port checks ten times a second for each busy group. */
    private static boolean isPrintableAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    /** Text from another server, made safe for one line of a log or message. */
    public static String printable(String text) {
        return UNPRINTABLE.matcher(text).replaceAll("?");
    }

    /** Parses {@code id=address}, for instance {@code n1=host1:7000}. */
    public static Endpoint parse(String text) {
        int separator = text.indexOf('=');
        if (separator < 1) {
            throw new IllegalArgumentException("expected id=address, for instance n1=host1:7000, not '" + text + "'");
        }
        return new Endpoint(NodeId.of(text.substring(0, separator)), text.substring(separator + 1));
    }

    @Override
    public String toString() {
        return id + "=" + address;
    }
}
