package io.raftkit.transport.netty;

import io.raftkit.model.Endpoint;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The candidate addresses of a server: the one in the configuration, the one that the user gave when this server
 * started, and the one that it announces. Used on the event loop only.
 */
final class Addresses {
    private List<String> hinted;
    private Endpoint configured;
    private @Nullable String announced;

    /**
     * Creates the candidates. {@code hinted} are alternative addresses of the server, which the user has given or other
     * groups on this host use.
     */
    Addresses(Endpoint configured, List<String> hinted) {
        this.configured = configured;
        this.hinted = hinted;
    }

    /** The server and its address in the configuration. */
    Endpoint configured() {
        return configured;
    }

    void configured(Endpoint endpoint) {
        configured = endpoint;
    }

    void hinted(List<String> addresses) {
        hinted = addresses;
    }

    void announced(String address) {
        announced = address;
    }

    /** Whether this is the address that the server named in its last handshake when it connected to this server. */
    boolean isAnnounced(String address) {
        return address.equals(announced);
    }

    /** Whether this is the address in the configuration, or one that the user gave. */
    boolean isGiven(String address) {
        return configured.address().equals(address) || hinted.contains(address);
    }

    List<String> all() {
        return Stream.of(Stream.of(configured.address()), hinted.stream(), Stream.ofNullable(announced))
                .flatMap(addresses -> addresses)
                .distinct()
                .toList();
    }

    /** The next address to try, in rotation, when the server does not answer at {@code address}. */
    String after(String address) {
        List<String> all = all();
        return all.get((all.indexOf(address) + 1) % all.size());
    }
}
