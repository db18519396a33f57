package io.raftkit.bench.peers;

import io.raftkit.bench.compare.MemberConfig;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Addresses of the members of Aeron Cluster. A member needs five endpoints but has one port, so it uses this port on
 * five loopback addresses, 127.0.0.1 to 127.0.0.5. Linux has all of 127.0.0.0/8.
 */
record AeronEndpoints(MemberConfig config) {
    /** Any free port. Aeron sends the chosen one to the other side. */
    static final String ANY = "aeron:udp?endpoint=127.0.0.1:0";

    /** Last byte of the IP address of the ingress endpoint. Consensus, log, catchup and archive have 2 to 5. */
    private static final int INGRESS = 1;

    private static final int ARCHIVE = 5;

    /** All endpoints of all members for the consensus module: {@code 0,ingress,consensus,log,catchup,archive|1,...}. */
    String members() {
        return members(member -> member
                        + IntStream.rangeClosed(INGRESS, ARCHIVE)
                                .mapToObj(address -> "," + endpoint(member, address))
                                .collect(Collectors.joining()))
                .collect(Collectors.joining("|"));
    }

    /** The ingress endpoints of all members for a client. */
    String ingress() {
        return members(member -> member + "=" + endpoint(member, INGRESS)).collect(Collectors.joining(","));
    }

    /** The control channel of this member's archive. */
    String archive() {
        return "aeron:udp?endpoint=" + endpoint(config.self(), ARCHIVE);
    }

    private Stream<String> members(IntFunction<String> description) {
        return IntStream.range(0, config.ports().size()).mapToObj(description);
    }

    private String endpoint(int member, int address) {
        return "127.0.0." + address + ":" + config.ports().get(member);
    }
}
