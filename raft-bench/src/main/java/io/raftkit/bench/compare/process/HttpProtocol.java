package io.raftkit.bench.compare.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The HTTP interface of RaftKit's example server. */
final class HttpProtocol implements ClientProtocol {
    private static final Pattern LENGTH = Pattern.compile("(?i)\r\ncontent-length: *([0-9]+)");

    @Override
    public void put(String key, byte[] value, ByteBuffer target) {
        target.put(head("PUT", key, "Content-Length: " + value.length + "\r\n")).put(value);
    }

    @Override
    public void get(String key, ByteBuffer target) {
        target.put(head("GET", key, ""));
    }

    private static byte[] head(String method, String key, String headers) {
        return (method + " /kv/" + key + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n").getBytes(ISO_8859_1);
    }

    @Override
    public boolean receive(ByteBuffer received, ByteBuffer reply) throws IOException {
        String text = ISO_8859_1.decode(received.duplicate()).toString();
        int end = text.indexOf("\r\n\r\n");
        if (end < 0) {
            return false;
        }
        if (!text.startsWith("HTTP/1.1 2")) {
            throw new IOException(text);
        }
        Matcher length = LENGTH.matcher(text).region(0, end);
        int whole = end + "\r\n\r\n".length() + (length.find() ? Integer.parseInt(length.group(1)) : 0);
        if (received.remaining() < whole) {
            return false;
        }
        received.position(received.position() + whole);
        return true;
    }
}
