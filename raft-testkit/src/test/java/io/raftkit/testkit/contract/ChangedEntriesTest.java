package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Log stores that change one field of an entry: the contract fails, and names the field. */
class ChangedEntriesTest {
    private static final String EVERY_TYPE = "entriesOfEveryTypeAreKept";

    abstract static class Columns extends SmallStoresTest.Table {
        abstract LogEntry stored(LogEntry entry);

        @Override
        public void append(List<LogEntry> entries) throws IOException {
            super.append(entries.stream().map(this::stored).toList());
        }
    }

    static final class KnowsNoSessions extends Columns {
        @Override
        LogEntry stored(LogEntry entry) {
            EntryType type = entry.type() == EntryType.SESSION ? EntryType.COMMAND : entry.type();
            return LogEntry.of(entry.id(), type, entry.timestamp(), entry.payload());
        }
    }

    static final class KeepsWholeSeconds extends Columns {
        @Override
        LogEntry stored(LogEntry entry) {
            return LogEntry.of(entry.id(), entry.type(), entry.timestamp() / 1000 * 1000, entry.payload());
        }
    }

    static final class CutsPayloads extends Columns {
        @Override
        LogEntry stored(LogEntry entry) {
            Bytes kept = entry.payload().slice(0, Math.min(16, entry.payload().length()));
            return LogEntry.of(entry.id(), entry.type(), entry.timestamp(), kept);
        }
    }

    static Stream<Arguments> changingOnes() {
        String type = "has the wrong type: expected SESSION, found COMMAND";
        String timestamp = "has the wrong timestamp: expected 1001, found 1000";
        return Stream.of(
                Arguments.of(KnowsNoSessions.class, EVERY_TYPE, type),
                Arguments.of(KnowsNoSessions.class, "randomHistoriesLeaveWhatAListWouldHold", type),
                Arguments.of(CutsPayloads.class, EVERY_TYPE, "has the wrong payload length: expected 20, found 16"),
                Arguments.of(KeepsWholeSeconds.class, "whatWasWrittenIsThereAfterClosingAndOpening", timestamp),
                Arguments.of(KeepsWholeSeconds.class, "aClosedStoreTakesNoMoreWrites", timestamp),
                Arguments.of(KeepsWholeSeconds.class, "aReadGivesTheRangeItIsAskedForAndAtLeastOneEntry", timestamp),
                Arguments.of(KeepsWholeSeconds.class, "readsBesideWritesSeeEntriesThatFollowEachOther", "timestamp"),
                Arguments.of(KeepsWholeSeconds.class, "aStoreOpensBehindAStateOnDisk", "has the wrong timestamp"));
    }

    @ParameterizedTest
    @MethodSource("changingOnes")
    void theFailureNamesTheField(Class<?> contract, String check, String finding) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains(finding);
    }

    @Test
    void theFirstDifferenceBetweenTwoListsIsDescribed() {
        List<LogEntry> written = List.of(entry(1, 1, "abc"), entry(1, 2, "abc"));

        assertThat(EntryComparison.difference(written, List.of(entry(1, 1, "abc"), entry(1, 2, "abd"))))
                .isEqualTo("entry 2@1 has the wrong payload at byte 2: expected 99, found 100");
        assertThat(EntryComparison.difference(written, List.of(entry(3, 1, "abc"))))
                .isEqualTo("entry 1@1 has the wrong term: expected 1, found 3");
        assertThat(EntryComparison.difference(written, written.subList(1, 2)))
                .isEqualTo("entry 1@1 has the wrong index: expected 1, found 2");
        assertThat(EntryComparison.difference(written, List.of()))
                .isEqualTo("expected entries 1@1 to 2@1, found no entries");
    }

    private static LogEntry entry(long term, long index, String payload) {
        return LogEntry.of(new LogId(term, index), EntryType.COMMAND, 0, Bytes.utf8(payload));
    }
}
