package io.raftkit.server.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Admission;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinRulesTest {
    private static final Member NINE = new Member(NodeId.of("9"), "127.0.0.1:6009", new Incarnation(new UUID(9, 9)));
    private static final byte[] ADMIN = "admin".getBytes(StandardCharsets.UTF_8);
    private static final byte[] JOIN = "join".getBytes(StandardCharsets.UTF_8);

    private static Admission rules(List<byte[]> tokens) {
        return new JoinRules(tokens, true, false, false).admission(id -> id.equals(NodeId.of("7")), Spelling.FLAGS);
    }

    private static boolean admits(Admission members, Admission applicant, Member self) {
        return members.objection(self, applicant.proof(self)).isEmpty();
    }

    @Test
    void nodeWithATokenOfTheMembersMayJoin() {
        Admission members = rules(List.of(JOIN, ADMIN));

        assertThat(admits(members, rules(List.of(ADMIN)), NINE)).isTrue();
        assertThat(admits(members, rules(List.of(JOIN)), NINE)).isTrue();
        assertThat(admits(members, rules(List.of("other".getBytes(StandardCharsets.UTF_8))), NINE))
                .isFalse();
        assertThat(admits(
                        members,
                        new JoinRules(List.of(), false, false, true).admission(id -> false, Spelling.FLAGS),
                        NINE))
                .isFalse();
        assertThat(members.objection(NINE, Bytes.EMPTY).orElseThrow())
                .contains("--admin-token-file", "--join-token-file", "POST /members");
    }

    @Test
    void proofOfAnotherNodeOrDiskIsWorthless() {
        Admission members = rules(List.of(ADMIN));
        Bytes proof = members.proof(NINE);

        assertThat(members.objection(NINE, proof)).isEmpty();
        assertThat(members.objection(NINE.with(new Incarnation(new UUID(8, 8))), proof))
                .isPresent();
        assertThat(members.objection(NINE.at("127.0.0.1:6008"), proof)).isPresent();
    }

    @Test
    void removedNodeMustBeAddedAgain() {
        Admission members = rules(List.of(ADMIN));
        Member seven = new Member(NodeId.of("7"), "127.0.0.1:6007", new Incarnation(new UUID(7, 7)));

        assertThat(members.objection(seven, members.proof(seven)).orElseThrow()).startsWith("it was removed");
    }

    @Test
    void memberWithAnEmptyDiskNeedsATokenButNoAnnouncement() {
        Admission members = new JoinRules(List.of(ADMIN), true, true, false).admission(id -> false, Spelling.FLAGS);

        assertThat(members.objection(NINE, members.proof(NINE))).isPresent();
        assertThat(members.objectionToReturn(NINE, members.proof(NINE))).isEmpty();
        assertThat(members.objectionToReturn(NINE, Bytes.EMPTY).orElseThrow()).contains("POST /members/9/readmit");
    }

    @Test
    void removedNodesAreRememberedAcrossRestarts(@TempDir Path directory) {
        Configuration both = Configuration.bootstrap(List.of(NINE))
                .with(new Member(NodeId.of("1"), "127.0.0.1:6001", new Incarnation(new UUID(1, 1))));
        FormerMembers former = new FormerMembers(directory.resolve("removed"));
        former.configured(both);
        former.configured(both.without(NINE.id()));

        FormerMembers restarted = new FormerMembers(directory.resolve("removed"));
        assertThat(restarted.contains(NINE.id())).isTrue();
        restarted.configured(both);
        assertThat(new FormerMembers(directory.resolve("removed")).contains(NINE.id()))
                .isFalse();
    }
}
