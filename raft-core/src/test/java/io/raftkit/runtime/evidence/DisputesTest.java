package io.raftkit.runtime.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.checksum.StateDigest;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.evidence.Statement.Dispute;
import io.raftkit.runtime.evidence.Statement.Mismatch;
import io.raftkit.runtime.evidence.Statement.Notice;
import io.raftkit.runtime.evidence.Statement.Progress;
import io.raftkit.runtime.evidence.Statement.Reason;
import io.raftkit.runtime.evidence.Statement.Testimony;
import io.raftkit.runtime.node.Outvoting;
import io.raftkit.runtime.state.Divergence;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Transcripts: each line is an entry, and after the arrow come the standings that are not clear. The first line is
 * entry 10. After each entry, the table and the statement go through their stored form.
 */
class DisputesTest {
    private Disputes table = new Disputes();
    private Configuration members = configuration("n1", "n2", "n3");
    private long index = 9;

    private static Configuration configuration(String... ids) {
        return new Configuration(
                        ClusterId.NONE,
                        Stream.of(ids)
                                .map(id -> new Member(NodeId.of(id), "memory:" + id, Incarnation.UNKNOWN))
                                .toList())
                .with(new Levels(Levels.EVIDENCE, 0));
    }

    private void run(String transcript) throws IOException {
        for (String line : transcript.lines().toList()) {
            String[] sides = line.split(" *-> *", -1);
            List<String> words = List.of(sides[0].split(" ", -1));
            index++;
            if (words.getFirst().equals("members")) {
                Configuration before = members;
                members = configuration(words.stream().skip(1).toArray(String[]::new));
                table.reconfigure(index, before, members);
            } else {
                table.apply(index, stored(statement(words)), members);
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            table.writeTo(new DataOutputStream(bytes));
            table = Disputes.readFrom(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
            assertThat(standings()).as("after entry %d: %s", index, sides[0]).isEqualTo(sides[1]);
        }
    }

    private static Statement stored(Statement statement) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Statements.write(statement, new DataOutputStream(bytes));
        Statement read = Statements.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        assertThat(read).isEqualTo(statement);
        return read;
    }

    private Statement statement(List<String> words) {
        NodeId member = NodeId.of(words.getFirst());
        Map<String, String> fields = new HashMap<>();
        words.stream()
                .map(word -> word.split("=", -1))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> fields.put(pair[0], pair[1]));
        long round = fields.containsKey("round") ? number(fields, "round") : table.round();
        return switch (words.get(1)) {
            case "disputes" ->
                new Dispute(
                        member,
                        Reason.RESULTS,
                        round,
                        true,
                        new Mismatch(NodeId.of(words.get(2)), 0, index - 5, index - 1));
            case "opens" ->
                new Dispute(member, Reason.valueOf(words.get(2).toUpperCase(Locale.ROOT)), round, true, null);
            case "testifies" ->
                new Testimony(
                        member,
                        round,
                        (int) number(fields, "version"),
                        Outvoting.valueOf(fields.getOrDefault("outvoting", "BY_STATES")),
                        number(fields, "copied"),
                        number(fields, "results"),
                        fields.containsKey("rows")
                                ? new StateDigest(StateDigest.Kind.ROWS, 1, number(fields, "rows"), 0).encode()
                                : Bytes.EMPTY,
                        words.contains("later") ? Progress.HASHING : Progress.DONE,
                        hash(fields),
                        fields.containsKey("repeats") ? Boolean.valueOf(fields.get("repeats")) : null);
            case "is-rebuilt" -> new Notice(member, Standing.CLEAR);
            case "is-accepted" -> new Notice(member, accepted(table.standingOf(member)));
            default -> throw new IllegalArgumentException(words.toString());
        };
    }

    private Standing accepted(Standing before) {
        Divergence open = before.divergence();
        Divergence remaining = open != null && before.isProven()
                ? new Divergence(open.difference(), Divergence.Verdict.UNDECIDED, List.of(), "")
                : null;
        return new Standing(remaining, before.isProven(), index, index);
    }

    private @Nullable StateHash hash(Map<String, String> fields) {
        long declared = number(fields, "state");
        long content = declared + number(fields, "capture");
        long whole = table.isRoutine() ? StateHash.NONE : content;
        var digest = new StateDigest(StateDigest.Kind.CAPTURE, 1 + (int) number(fields, "schema"), 8, content);
        return content == 0 ? null : new StateHash(whole, digest, declared, declared, whole, 25);
    }

    private static long number(Map<String, String> fields, String name) {
        return Long.parseLong(fields.getOrDefault(name, "0"));
    }

    private String standings() {
        List<String> all = new ArrayList<>();
        for (Member member : members.members()) {
            Standing standing = table.standingOf(member.id());
            Divergence found = standing.divergence();
            String verdict = found == null ? "" : " " + found.verdict().name().toLowerCase(Locale.ROOT);
            if (!standing.isClear()) {
                all.add(member.id() + verdict + (standing.acceptedAt() > 0 ? " accepted" : ""));
            }
        }
        return String.join(", ", all);
    }

    private void outvoteN3() throws IOException {
        run("""
                n3 disputes n1                    -> n1 suspected, n3 suspected
                n1 testifies results=1 state=1    -> n1 suspected, n3 suspected
                n3 testifies results=2 state=2    -> n1 suspected, n3 suspected
                n2 testifies results=1 state=1    -> n3 wrong
                """);
    }

    @Test
    void aWrongFollowerIsOutvotedUntilItIsRebuilt() throws IOException {
        outvoteN3();
        run("n3 is-rebuilt ->");
    }

    @Test
    void equalStatesClearAllAndProveThatResultsVary() throws IOException {
        run("""
                n2 disputes n1                    -> n1 suspected, n2 suspected
                n1 testifies results=1 capture=1  -> n1 suspected, n2 suspected
                n2 testifies results=2 capture=1  ->
                """);
        assertThat(table.doResultsVary()).isTrue();

        table.reconfigure(++index, members, members.with(new Levels(Levels.EVIDENCE, 2)));
        assertThat(table.doResultsVary()).isFalse();
    }

    @Test
    void capturesOutvoteOnlyIfTheyRepeat() throws IOException {
        run("""
                n1 disputes n2                                  -> n1 suspected, n2 suspected
                n2 testifies results=2 capture=2                -> n1 suspected, n2 suspected
                n3 testifies results=2 capture=2                -> n1 suspected
                n1 testifies results=1 capture=1                -> n1 suspected
                n1 testifies results=1 capture=1 repeats=false  -> n1 undecided
                n1 opens retrial                                -> n1 undecided
                n2 testifies capture=2                          -> n1 undecided
                n3 testifies capture=2                          -> n1 undecided
                n1 testifies capture=1 repeats=true             -> n1 outvoted
                """);
    }

    @Test
    void resultsAloneOutvoteOnlyByTheSettingAndNotBeforeTheHash() throws IOException {
        run("""
                n3 disputes n1                                      -> n1 suspected, n3 suspected
                n1 testifies results=1                              -> n1 suspected, n3 suspected
                n2 testifies results=1                              -> n3 suspected
                n3 testifies results=2 outvoting=BY_RESULTS later   -> n3 suspected
                n3 testifies results=2 outvoting=BY_RESULTS         -> n3 outvoted
                """);
    }

    @Test
    void aDisputeEndsWithoutADeadVoterWhichDecidesItWhenItReturns() throws IOException {
        run("""
                n2 disputes n1                    -> n1 suspected, n2 suspected
                n1 testifies results=1 state=1    -> n1 suspected, n2 suspected
                n2 testifies results=2 state=2    -> n1 suspected, n2 suspected
                n2 opens overdue                  -> n1 undecided, n2 undecided
                n3 opens retrial                  -> n1 undecided, n2 undecided
                n1 testifies results=1 state=1    -> n1 undecided, n2 undecided
                n2 testifies results=2 state=2    -> n1 undecided, n2 undecided
                n3 testifies results=2 state=2    -> n1 wrong
                """);
    }

    @Test
    void aCopyOfASuspectIsNoWitness() throws IOException {
        run("""
                n2 disputes n1                    -> n1 suspected, n2 suspected
                n1 testifies results=1 state=1    -> n1 suspected, n2 suspected
                n2 testifies results=2 state=2    -> n1 suspected, n2 suspected
                n3 testifies state=1 copied=8     -> n1 undecided, n2 undecided
                """);
    }

    @Test
    void membersThatBeganWithLessDataOutvoteNobody() throws IOException {
        run("""
                n1 disputes n2                           -> n1 suspected, n2 suspected
                n2 testifies results=2 state=2 rows=0    -> n1 suspected, n2 suspected
                n3 testifies results=2 state=2 rows=0    -> n1 suspected
                n1 testifies results=1 state=1 rows=200  -> n1 undecided
                """);
    }

    @Test
    void anOutvotedMemberOutvotesNoOtherAndIsNotClearedByASecondWrongOne() throws IOException {
        outvoteN3();
        run("""
                n2 disputes n1                    -> n1 suspected, n2 suspected, n3 wrong
                n1 testifies results=1 state=1    -> n1 suspected, n2 suspected, n3 wrong
                n2 testifies results=2 state=2    -> n1 suspected, n2 suspected, n3 wrong
                n3 testifies results=2 state=2    -> n1 undecided, n3 wrong
                """);
    }

    @Test
    void anAcceptedStateIsReportedButNotOutvotedUntilTheOthersHaveIt() throws IOException {
        outvoteN3();
        run("""
                n3 is-accepted                    -> n3 undecided accepted
                n3 opens retrial                  -> n3 undecided accepted
                n1 testifies state=1              -> n3 undecided accepted
                n2 testifies state=1              -> n3 undecided accepted
                n3 testifies state=2 copied=14    -> n3 undecided accepted
                n1 opens retrial                  -> n3 undecided accepted
                n1 testifies state=2 copied=18    -> n3 undecided accepted
                n3 testifies state=2 copied=14    -> n3 undecided accepted
                n2 testifies state=2 copied=18    ->
                """);
    }

    @Test
    void aRoutineFindsADifferenceThatNoResultShows() throws IOException {
        run("""
                n1 opens routine        ->
                n1 testifies state=1    ->
                n2 testifies state=2    -> n1 suspected, n2 suspected
                n3 testifies state=1    -> n2 wrong
                """);
    }

    @Test
    void aRoutineComparesOnlyWhatMustBeEqual() throws IOException {
        run("""
                n1 opens routine                ->
                n1 testifies state=1            ->
                n2 testifies state=1            ->
                n3 testifies state=2 schema=1   ->
                """);
        table.declared(false, true);
        table.declared(false, false); // a rollback
        run("n3 testifies state=2 ->");

        table.declared(true, false);
        run("n3 testifies state=2 -> n3 wrong");
    }

    @Test
    void theActiveVersionOutvotesANewOneAndNeverTheReverse() throws IOException {
        run("""
                n1 opens routine                 ->
                n1 testifies state=2 version=2   ->
                n2 testifies state=2 version=2   ->
                n3 testifies state=1             ->
                n2 testifies state=1             -> n1 wrong
                """);
    }

    @Test
    void lateAndRepeatedStatementsHaveNoEffect() throws IOException {
        run("""
                n1 opens routine                ->
                n2 disputes n1 round=0          ->
                n4 disputes n1                  ->
                n1 testifies state=1            ->
                n2 testifies state=1            ->
                n3 testifies state=2 round=9    ->
                """);
        assertThat(table.round()).isEqualTo(10);
    }

    @Test
    void aChangeOfMembersEndsTheRoundSoThatATieOutvotesNobody() throws IOException {
        run("""
                n2 disputes n1                    -> n1 suspected, n2 suspected
                n1 testifies results=1 state=1    -> n1 suspected, n2 suspected
                members n1 n2                     -> n1 suspected, n2 suspected
                n2 testifies state=2 round=10     -> n1 suspected, n2 suspected
                members n2                        -> n2 suspected
                members n1 n2                     -> n2 suspected
                """);
    }

    @Test
    void anotherClusterBeginsWithoutVerdicts() throws IOException {
        outvoteN3();

        assertThat(table.of(ClusterId.NONE).open()).hasSize(1);
        assertThat(table.of(new ClusterId(new UUID(1, 2))).open()).isEmpty();
    }
}
