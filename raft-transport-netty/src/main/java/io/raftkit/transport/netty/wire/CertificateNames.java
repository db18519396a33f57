package io.raftkit.transport.netty.wire;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.raftkit.model.NodeId;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The node ids that a certificate is valid for: the DNS names in its SAN extension, compared exactly. */
public final class CertificateNames {
    private static final AttributeKey<Set<String>> PEER_NAMES =
            AttributeKey.valueOf(CertificateNames.class, "PEER_NAMES");
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private CertificateNames() {}

    /** The node ids; none if the certificate has no SAN extension, or an invalid one. */
    public static Set<String> of(X509Certificate certificate) {
        return new TreeSet<>(names(certificate, DNS_NAME));
    }

    /** The node id that the certificate lists first. */
    public static Optional<String> first(X509Certificate certificate) {
        return names(certificate, DNS_NAME).stream().findFirst();
    }

    /** Whether the certificate has the name or the IP address that was dialled. Wildcards do not count. */
    public static boolean namesHost(X509Certificate certificate, InetSocketAddress dialled) {
        return dialled.isUnresolved()
                ? of(certificate).stream().anyMatch(dialled.getHostString()::equalsIgnoreCase)
                : names(certificate, IP_ADDRESS).contains(dialled.getAddress().getHostAddress());
    }

    private static List<String> names(X509Certificate certificate, int type) {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            for (List<?> each : alternatives == null ? List.<List<?>>of() : alternatives) {
                if (each.get(0).equals(type)) {
                    names.add(String.valueOf(each.get(1)));
                }
            }
        } catch (CertificateParsingException e) {
            return List.of();
        }
        return List.copyOf(names);
    }

    /** Remembers the names in the certificate that the other side of {@code channel} has presented. */
    public static void remember(Channel channel, Certificate presented) {
        channel.attr(PEER_NAMES).set(presented instanceof X509Certificate certificate ? of(certificate) : Set.of());
    }

    /** Why the other side cannot be {@code claimed}; empty if its certificate names that id, or without TLS. */
    public static Optional<String> objection(Channel channel, NodeId claimed) {
        Set<String> names = channel.attr(PEER_NAMES).get();
        return names == null || names.contains(claimed.value())
                ? Optional.empty()
                : Optional.of("the certificate names " + names + ", not " + claimed);
    }
}
