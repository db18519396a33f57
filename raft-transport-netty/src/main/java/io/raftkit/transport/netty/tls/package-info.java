/**
 * Internal: secures connections with TLS 1.3 and certificates on both sides, or else keeps them on this host.
 *
 * <pre>
 *   PemFiles ─▶ Credentials ─▶ TlsContexts ─▶ TlsSecurity       (ReloadingCertificates repeats this when files change)
 *                                               └ SslHandler ─▶ TlsHandshakeHandler ─▶ the transport's handlers
 * </pre>
 *
 * A certificate is valid for the node ids that it holds as DNS names ({@code wire.CertificateNames}).
 */
@NullMarked
package io.raftkit.transport.netty.tls;

import org.jspecify.annotations.NullMarked;
