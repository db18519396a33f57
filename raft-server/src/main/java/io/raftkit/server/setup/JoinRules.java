package io.raftkit.server.setup;

import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Admission;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The rules for nodes that ask to join without having been added by an administrator.
 *
 * @param tokens digests of the tokens that let a node join; this node proves that it has the first
 * @param isTokenNeeded whether a joining node needs one of these tokens
 * @param isAnnouncementNeeded whether an administrator must add a node before it may join
 * @param mayReturn whether a node that was removed may join like a new one
 */
public record JoinRules(List<byte[]> tokens, boolean isTokenNeeded, boolean isAnnouncementNeeded, boolean mayReturn) {
    private static final String ADVICE = "add it with POST /members, and it may join within an hour";
    private static final String NO_TOKEN =
            "it has no token of the cluster: start it with the members' {adminTokenFile} or {joinTokenFile}, or {}";
    private static final String OPEN = "; members with {openJoin} admit every node that can connect";
    private static final String ALGORITHM = "HmacSHA256";

    /** Applies the rules, with {@code isRemoved} for the nodes that were removed from the cluster. */
    public Admission admission(Predicate<NodeId> isRemoved, Spelling spelling) {
        return new Admission() {
            @Override
            public Optional<String> objection(Member applicant, Bytes proof) {
                if (isAnnouncementNeeded) {
                    return Optional.of("only nodes that were added before may join: " + ADVICE);
                }
                if (!mayReturn && isRemoved.test(applicant.id())) {
                    return Optional.of(spelling.text("it was removed from the cluster: " + ADVICE + OPEN));
                }
                return lacksToken(applicant, proof)
                        ? Optional.of(spelling.text(NO_TOKEN + OPEN, ADVICE))
                        : Optional.empty();
            }

            @Override
            public Optional<String> objectionToReturn(Member applicant, Bytes proof) {
                return lacksToken(applicant, proof)
                        ? Optional.of(spelling.text(
                                NO_TOKEN + OPEN, "re-add it with POST /members/" + applicant.id() + "/readmit"))
                        : Optional.empty();
            }

            @Override
            public Bytes proof(Member self) {
                return tokens.isEmpty() ? Bytes.EMPTY : Bytes.wrap(sign(tokens.getFirst(), self));
            }
        };
    }

    private boolean lacksToken(Member applicant, Bytes proof) {
        return isTokenNeeded && tokens.stream().noneMatch(token -> isProof(proof, token, applicant));
    }

    private static boolean isProof(Bytes presented, byte[] token, Member applicant) {
        return MessageDigest.isEqual(presented.toByteArray(), sign(token, applicant));
    }

    /**
     * The signature covers the applicant's id, address and incarnation (storage identity), and does not reveal the
     * token.
     */
    private static byte[] sign(byte[] token, Member applicant) {
        String text = "join " + applicant.endpoint() + " " + applicant.incarnation();
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(token, ALGORITHM));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }
}
