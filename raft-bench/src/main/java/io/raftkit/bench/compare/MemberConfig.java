package io.raftkit.bench.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which member of a cluster to start, and where.
 *
 * @param self number of this member, from 0
 * @param ports where the members are reached on the loopback address, one port each
 * @param port where this member listens; differs from its entry in {@code ports} if a proxy is in between
 * @param directory where this member keeps its log; no other member uses it
 * @param reads the level of all reads in this run, for libraries where it is a setting of the server
 * @param certificate PKCS #12 file with the key and certificate of all members; {@code null} for plain text
 */
public record MemberConfig(
        int self,
        List<Integer> ports,
        int port,
        Path directory,
        ReadLevel reads,
        @Nullable Path certificate) {
    public MemberConfig {
        ports = List.copyOf(ports);
        if (self < 0 || self >= ports.size()) {
            throw new IllegalArgumentException("no member " + self + " in a cluster of " + ports.size());
        }
    }

    /** A member that is reached directly, in plain text. */
    public MemberConfig(int self, List<Integer> ports, Path directory, ReadLevel reads) {
        this(self, ports, ports.get(self), directory, reads, null);
    }

    /** A member for linearizable reads that is reached directly. Creates its directory in that of the cluster. */
    public static MemberConfig in(Path cluster, int self, List<Integer> ports) throws IOException {
        Path own = Files.createDirectories(cluster.resolve("n" + (self + 1)));
        return new MemberConfig(self, ports, own, ReadLevel.LINEARIZABLE);
    }

    /** The address on which all members listen. */
    public String host() {
        return InetAddress.getLoopbackAddress().getHostAddress();
    }
}
