package io.raftkit.transport.netty.tls;

import io.raftkit.phrases.ByteOrderMarks;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds certificates and keys in PEM text (RFC 7468). The JDK parses them. */
public final class Pem {
    private static final int MAX_BYTES = 1 << 20;

    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PRIVATE KEY-----");

    /** A block of certificates, at the start of a line or right after another block. Its end may be missing. */
    private static final Pattern CERTIFICATES =
            Pattern.compile("(?m)(?:^|(?<=[A-Z0-9]-----))-----BEGIN ((?:[A-Z0-9.]+ )?CERTIFICATE(?: CHAIN)?"
                    + "|PKCS7|PKCS #7 SIGNED DATA|CMS)-----[^-]*(?<end>-----END \\1-----)?");

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private Pem() {}

    /**
     * Reads a file of keys or certificates.
     *
     * @throws IOException if it cannot be read; the message names it
     */
    public static byte[] read(Path file) throws IOException {
        try (var source = Files.newInputStream(file)) {
            return source.readNBytes(MAX_BYTES);
        } catch (NoSuchFileException e) {
            throw new IOException("there is no file " + file, e);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** All certificates in {@code content}, at least one. {@code file} names it in messages. */
    public static List<X509Certificate> certificates(String file, byte[] content) throws CertificateException {
        String text = new String(content, StandardCharsets.ISO_8859_1);
        if (text.contains("-\0B\0E\0G\0I\0N\0")) {
            throw new CertificateException(file + " file has text in UTF-16: save it as ASCII or UTF-8");
        }
        if (text.contains("-----BEGIN ")) { // else it may be DER, which must stay as it is
            text = blocksOfCertificates(file, text);
        }
        List<X509Certificate> found = new ArrayList<>();
        try {
            var source = new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1));
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(source)) {
                found.add((X509Certificate) each);
            }
        } catch (CertificateException e) {
            throw new CertificateException(file + " file is not PEM: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new CertificateException(file + " file holds no certificate");
        }
        return found;
    }

    /** Drops comments, indentation and other blocks, such as keys or revocation lists, which the JDK would refuse. */
    private static String blocksOfCertificates(String file, String text) throws CertificateException {
        Matcher block = CERTIFICATES.matcher(
                ByteOrderMarks.removedFrom(text).lines().map(String::strip).collect(Collectors.joining("\n")));
        StringBuilder blocks = new StringBuilder();
        while (block.find()) {
            if (block.group("end") == null) {
                throw new CertificateException(
                        file + " file is not PEM: a certificate lacks its line -----END; copy the whole of it");
            }
            blocks.append(block.group()).append('\n');
        }
        return blocks.toString();
    }

    /** The first private key in {@code content}, which must have the algorithm of {@code certified}. */
    static PrivateKey key(byte[] content, PublicKey certified) throws GeneralSecurityException {
        Matcher block = KEY.matcher(new String(content, StandardCharsets.ISO_8859_1));
        if (!block.find()) {
            throw new GeneralSecurityException("the key file holds no unencrypted key, which begins with -----BEGIN"
                    + " PRIVATE KEY, RSA PRIVATE KEY or EC PRIVATE KEY; 'openssl pkey' decrypts a key");
        }
        String algorithm = certified.getAlgorithm();
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(block.group(2));
            byte[] pkcs8 = block.group(1).isEmpty() ? encoded : asPkcs8(encoded, certified);
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            // Without the cause, whose message might quote the key.
            throw new GeneralSecurityException(
                    "the key is no " + algorithm + " key, as the certificate requires: use the certificate's own key");
        }
    }

    /**
     * The JDK reads only PKCS #8, which is a traditional key with the name of its algorithm in front (RFC 5208 §5). The
     * encoding of the public key begins with the same name (RFC 5280 §4.1).
     */
    private static byte[] asPkcs8(byte[] traditional, PublicKey certified) {
        byte[] der = certified.getEncoded();
        int start = der[1] < 0 ? 2 + (der[1] & 0x7F) : 2;
        byte[] algorithm = Arrays.copyOfRange(der, start, start + 2 + der[start + 1]);
        return tagged(SEQUENCE, VERSION_0, algorithm, tagged(OCTET_STRING, traditional));
    }

    /** A DER value of less than 64 KiB. */
    private static byte[] tagged(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (length > 0xFF) {
            der.write(0x82);
            der.write(length >> 8);
        } else if (length > 0x7F) {
            der.write(0x81);
        }
        der.write(length);
        Arrays.stream(parts).forEach(der::writeBytes);
        return der.toByteArray();
    }
}
