package io.raftkit.spi;

import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import java.util.Optional;

/**
 * Decides which servers may join the cluster on their own request, and supplies the proof for this server's own join
 * request. The servers that an administrator adds need no admission.
 *
 * <p>Each member must have the same rules, because the member that receives a join request decides on it. Methods are
 * called by any thread and must not block.
 */
public interface Admission {
    /** Admits every server that the transport lets connect: with TLS, each server with a certificate for its id. */
    Admission ANY = (applicant, proof) -> Optional.empty();

    /**
     * Admits only the servers that an administrator has added, and members that have lost their data. Add a server with
     * {@code raftkit member add} or {@code Administration.changeMembers}, and then let it join.
     */
    Admission ANNOUNCED = new Admission() {
        @Override
        public Optional<String> objection(Member applicant, Bytes proof) {
            return Optional.of("only nodes that were added before may join: add it with 'raftkit member add', or with"
                    + " Administration.changeMembers");
        }

        @Override
        public Optional<String> objectionToReturn(Member applicant, Bytes proof) {
            return Optional.empty();
        }
    };

    /**
     * Why a server may not join; empty if it may. Called for each of its requests, several times a second.
     *
     * @param applicant the server; the transport has checked its id, as far as it can
     * @param proof the bytes that the server has sent to show that it may join
     * @return the objection: one line that the applicant logs, which says how it can join
     */
    Optional<String> objection(Member applicant, Bytes proof);

    /**
     * Why a member that has lost its data may not be re-added; empty to allow that. The member is then re-added once
     * its former incarnation has been silent for a minute. An administrator can always re-add it.
     */
    default Optional<String> objectionToReturn(Member applicant, Bytes proof) {
        return objection(applicant, proof);
    }

    /** The proof that this server sends with its own request to join; by default nothing. */
    default Bytes proof(Member self) {
        return Bytes.EMPTY;
    }

    /**
     * Whether this server asks to join again after its removal, with the data that it has; by default not. The members
     * decide by {@link #objection}. Read once, at the start. The nodes of a multi-group host never ask.
     */
    default boolean asksToRejoin() {
        return false;
    }
}
