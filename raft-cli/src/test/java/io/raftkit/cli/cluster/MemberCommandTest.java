package io.raftkit.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkit.client.verdict.ServerView;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberCommandTest {
    private static final NodeId N1 = NodeId.of("n1");

    private final List<String> changes = new ArrayList<>();
    private Map<String, ServerView> servers = Map.of();

    /** The answers to the first polls; later ones get {@link #servers}. */
    private final Queue<Map<String, ServerView>> earlierServers = new ArrayDeque<>();

    private int swaps;

    /** The voters n1 and n2, and whatever {@code committed} names in turn; null while a change is not committed. */
    private ClusterAccess cluster(boolean completesChanges, @Nullable String... committed) {
        Iterator<@Nullable String> next = Arrays.asList(committed).iterator();
        return (ClusterAccess) Proxy.newProxyInstance(
                ClusterAccess.class.getClassLoader(),
                new Class<?>[] {ClusterAccess.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "members" -> members("n1:voter n2:voter");
                    case "committedMembers" -> Optional.ofNullable(next.next()).map(MemberCommandTest::members);
                    case "servers" -> earlierServers.isEmpty() ? servers : earlierServers.remove();
                    case "replace" -> {
                        swaps++;
                        yield null;
                    }
                    default -> {
                        if (arguments[0].toString().startsWith("n2=")) {
                            throw new IOException("node n2 is already a member");
                        }
                        changes.add(method.getName() + " " + arguments[0]);
                        yield completesChanges;
                    }
                });
    }

    private static Members members(String text) {
        List<Member> members = new ArrayList<>();
        for (String member : text.split(" ", -1)) {
            String[] parts = member.split(":", -1);
            members.add(Member.joining(
                    Endpoint.parse(parts[0] + "=127.0.0.1:700" + parts[0].substring(1)),
                    Suffrage.valueOf(parts[1].toUpperCase(Locale.ROOT))));
        }
        return new Members(null, 1, members, List.of());
    }

    private static void replace(ClusterAccess cluster, String old, String member) throws Exception {
        MemberCommand.replace(cluster, NodeId.of(old), Endpoint.parse(member), line -> {});
    }

    @Test
    void replacementThatWouldOnlyRemoveAMemberChangesNothing() {
        assertThatIOException()
                .isThrownBy(() -> replace(cluster(true), "n2", "n2=:7009"))
                .withMessageContaining("cannot replace itself");
        assertThatIOException()
                .isThrownBy(() -> replace(cluster(true), "n1", "n2=:7009"))
                .withMessageContaining("already a member, at 127.0.0.1:7002");
        assertThatIOException()
                .isThrownBy(() -> replace(cluster(true), "n7", "n3=:7003"))
                .withMessageContaining("n7 is not a member");
        assertThat(changes).isEmpty();
    }

    @Test
    void repeatedReplacementSaysThatTheNewNodeIsAMember() {
        assertThatIOException()
                .isThrownBy(() -> replace(cluster(true), "n7", "n2=:7002"))
                .withMessageContainingAll("n2 is one already, as voter", "replaced already");
    }

    @Test
    @Tag("full")
    void waitNamesTheAddressOfANodeThatHasNotConnected() throws Exception {
        String waits = "n1:voter n3:learner";
        List<String> lines = new ArrayList<>();

        MemberCommand.replace(
                cluster(true, waits, waits, waits, waits, "n3:voter"), N1, Endpoint.parse("n3=:7003"), lines::add);

        assertThat(lines).anyMatch(line -> line.startsWith("node n3 has not connected at :7003"));
    }

    @Test
    void newMemberMayHaveJoinedByItself() throws Exception {
        replace(cluster(true, "n1:voter n2:voter"), "n1", "n2=localhost:7002");
        assertThat(changes).containsExactly("remove n1");
    }

    @Test
    void oldMemberStaysIfTheNewOneIsRemovedBeforeItVotes() {
        assertThatIOException()
                .isThrownBy(() -> replace(cluster(true, "n1:voter n3:learner", "n1:voter"), "n1", "n3=:7003"))
                .withMessageContaining("n3 is no longer a member");
        assertThat(changes).containsExactly("add n3=:7003");
    }

    private static Map<String, ServerView> learner(String id, String problem) {
        return Map.of(
                id, ServerView.fromJson(Map.of("role", "learner", "reason", problem, "leader", "n1", "applied", 1)));
    }

    @Test
    void replacementOfAMemberWithoutAVoteWaitsUntilTheNewOneHasCaughtUp() {
        servers = learner("n3", "it is behind");
        ClusterAccess cluster = cluster(true, "n1:voter n2:learner n3:learner", "n1:voter n2:learner");

        assertThatIOException().isThrownBy(() -> replace(cluster, "n2", "n3=:7003"));
        assertThat(changes).containsExactly("add n3=:7003");
    }

    @Test
    @Tag("full")
    void readdedMemberThatStaysASpareEndsTheWait() throws Exception {
        servers = learner("n2", "");
        String[] committed = Collections.nCopies(6, "n1:voter n2:learner").toArray(String[]::new);
        List<String> lines = new ArrayList<>();

        MemberCommand.replace(cluster(true, committed), NodeId.of("n2"), Endpoint.parse("n2=:7002"), lines::add);

        assertThat(lines).contains("node n2 runs at 127.0.0.1:7002, as learner");
    }

    @Test
    void removalThatContinuesIsDoneOnlyWhenItIsCommitted() throws Exception {
        assertThatIOException()
                .isThrownBy(() -> MemberCommand.remove(cluster(false, (String) null), N1, Duration.ZERO, line -> {}))
                .withMessageContaining("do not stop node n1 yet");
        MemberCommand.remove(cluster(false, null, "n2:voter"), N1, Duration.ofMinutes(1), changes::add);
        assertThat(changes).last().asString().startsWith("waiting until a majority");
    }

    private static ServerView server(String role, long applied, String cause, String... connected) {
        return ServerView.fromJson(Map.of(
                "role",
                role,
                "reason",
                cause.equals("none") ? "" : cause,
                "cause",
                cause,
                "leader",
                "n1",
                "applied",
                applied,
                "connected",
                List.of(connected)));
    }

    @ParameterizedTest
    @CsvSource({
        "voter, follower, 0, none",
        "voter, follower, 1, behind",
        "learner, learner, 0, restoring",
        "learner, newcomer, 0, not_a_member"
    })
    @Tag("full")
    void runningMemberStaysWhileItsSuccessorLacksTheState(String suffrage, String role, long applied, String cause) {
        servers = Map.of("n1", server("leader", 1, "none"), "n3", server(role, applied, cause));

        assertThatIOException()
                .isThrownBy(() -> replace(cluster(true, "n1:voter n3:" + suffrage, "n1:voter"), "n1", "n3=:7003"))
                .withMessageContaining("n3 is no longer a member");

        assertThat(changes).containsExactly("add n3=:7003");
        assertThat(swaps).isZero();
    }

    @ParameterizedTest
    @CsvSource({"n1, remove n1", "n2, readmit n2"})
    @Tag("full")
    void deadMemberIsReplacedAtOnceButTheCommandWaitsForTheState(String old, String change) throws Exception {
        earlierServers.addAll(Collections.nCopies(3, Map.of("n2", server("follower", 0, "restoring"))));
        servers = Map.of("n2", server("follower", 1, "none"));

        replace(cluster(true, "n1:voter n2:voter"), old, "n2=:7002");

        assertThat(changes).containsExactly(change);
        assertThat(earlierServers).isEmpty();
    }

    @Test
    void deadVoterIsNotAwaitedAsASuccessor() {
        servers = Map.of("n1", server("leader", 1, "none"));

        assertThatIOException()
                .isThrownBy(() -> replace(cluster(true, "n1:voter n2:voter"), "n1", "n2=:7002"))
                .withMessageContaining("n1 is still needed");
    }

    @Test
    @Tag("full")
    void successorThatCannotBeAskedEndsTheWaitWithAWarning() throws Exception {
        servers = Map.of("n1", server("leader", 1, "none", "n2"));
        String[] committed = Collections.nCopies(5, "n1:voter n2:voter").toArray(String[]::new);

        MemberCommand.replace(cluster(true, committed), N1, Endpoint.parse("n2=:7002"), changes::add);

        assertThat(changes)
                .anyMatch(line -> line.contains("n2 cannot be asked"))
                .endsWith("remove n1");
    }
}
