package io.raftkit.testkit.contract;

/** A promise that a store breaks, the sentence of the contract that must fail of it, and what that must say. */
enum Flaw {
    // In what it does to the disk.
    ACKNOWLEDGES_BEFORE_SYNC("everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk", "an acknowledged "),
    RETRIES_A_FAILED_SYNC("afterASyncThatFailedNothingIsEverReportedDurable", "an acknowledged "),
    TAKES_A_FAILED_SYNC_FOR_A_GOOD_ONE("afterASyncThatFailedNothingIsEverReportedDurable", "an acknowledged "),
    TRUSTS_WHAT_IT_READS("whatASyncHasLostIsWrittenAgainWhenTheStoreIsOpened", "and the power failed: "),
    FORGETS_TRUNCATIONS("whatATruncationDropsNeverComesBack", "an entry that was truncated has come back"),
    WRITES_TERM_AND_VOTE_APART(
            "everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk", "were not written atomically"),
    WRITES_ENTRIES_BEFORE_THEIR_TERM(
            "everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk", "durable without the term and vote"),
    FORGETS_A_VOTE_IN_THE_SAME_TERM(
            "everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk", "an acknowledged term and vote is lost"),
    RESETS_TERM_AND_VOTE("aResetStartsTheLogAnewAndKeepsTermAndVote", "an acknowledged term and vote is lost"),
    NEVER_SYNCS_ITS_DIRECTORY(
            "everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk", "the store has lost its incarnation"),
    MINTS_AN_INCARNATION_EACH_TIME("whatWasWrittenIsThereAfterClosingAndOpening", "has lost its incarnation"),
    SHARES_ITS_INCARNATION(
            "aNewStoreIsEmptyAndHasAnIncarnationOfItsOwn", "every new store has an incarnation of its own"),
    IGNORES_SHORT_WRITES("aFullDiskLosesNothingThatWasAcknowledged", "an acknowledged "),
    ACKNOWLEDGES_WHAT_FINDS_NO_ROOM("aFullDiskLosesNothingThatWasAcknowledged", "acknowledged: entries"),
    WAITS_SILENTLY_FOR_ROOM("aWriteThatFindsNoRoomFailsOrWaitsForItAndSaysSo", "must report it to its DiskListener"),
    WAITS_FOR_ROOM_FOR_EVER(
            "aWriteThatFindsNoRoomFailsOrWaitsForItAndSaysSo", "become durable when there is room again"),
    NAMES_NO_REASON_FOR_WANT_OF_ROOM(
            "aWriteThatFindsNoRoomFailsOrWaitsForItAndSaysSo", "fails with a StorageException"),
    COMPACTS_TOO_FAR(
            "everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk", "dropped an entry that is still needed"),
    FORGETS_THE_TERM_OF_ITS_BASE("compactionNeverDropsWhatFollows", "the term of the log's base is wrong"),
    REWRITES_IN_PLACE("everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk", "a store must open without help"),
    ADMITS_A_SECOND_STORE("aDirectoryIsForOneStoreAtATime", "two writers would destroy each other's log"),
    ADMITS_STRANGERS("aStoreOfAnotherServerOrGroupIsRefused", "must not open as that of n2"),

    // In what it makes of the disk when it is opened or read.
    KEEPS_A_TORN_TAIL("randomHistoriesSurviveCrashAfterCrash", "an acknowledged "),
    REFUSES_A_TORN_TAIL("everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk", "a store must open without help"),
    TAKES_ROT_FOR_A_TORN_TAIL("aFlippedBitInAClosedStoreIsReportedOrHarmless", "mistakes it for a torn write"),
    VERIFIES_NOTHING("aFlippedBitInAClosedStoreIsReportedOrHarmless", "returns corrupt data"),
    VERIFIES_NO_READS(
            "anEntryThatRotsWhileTheStoreIsOpenIsNeverGivenOut", "read() does not return the written entries"),
    IS_WRONG_ABOUT_TERMS(
            "whatWasWrittenIsThereAfterClosingAndOpening", "recover() reports wrong data about where terms begin"),

    // In what it does for those who call it.
    IS_READABLE_LATE("aWriteIsReadableWhenItReturns", "read() does not return the written entries"),
    READS_WHAT_WAS_TRUNCATED("whatATruncationDropsNeverComesBack", "read() does not return the written entries"),
    READS_PAST_THE_RANGE("aReadGivesTheRangeItIsAskedForAndAtLeastOneEntry", "after 0, up to 3"),
    READS_NOTHING_BIGGER_THAN_ASKED("aReadGivesTheRangeItIsAskedForAndAtLeastOneEntry", "at least one entry"),
    COMPLETES_OUT_OF_ORDER("writesAndResetsCompleteInTheirOrder", "writes complete out of order"),
    NEVER_COMPLETES_EMPTY_WRITES("writesAndResetsCompleteInTheirOrder", "even an empty one"),
    FORGETS_ITS_FAILURE("afterASyncThatFailedNothingIsEverReportedDurable", "every later write fails"),
    LEAVES_GAPS("aWriteThatLeavesAGapIsRefusedAndChangesNothing", "entries that leave a gap are rejected"),
    FORGETS_WRITES_AFTER_CLOSE("aClosedStoreTakesNoMoreWrites", "to a closed store completes with a failure"),
    LOSES_WHAT_WAITS_WHEN_IT_IS_CLOSED(
            "closingMakesWhatWasWrittenDurableAlthoughTheDiskLoopNeverRan",
            "after closing and opening: an acknowledged"),
    SYNCS_WITHIN_WRITE("writeAndResetDoNotWaitForTheDisk", "must not wait for the disk"),
    CLOSES_WITHOUT_SYNC("queuedWritesSurviveAPowerFailureAfterClose", "and a power failure: an acknowledged"),
    LEAVES_A_FILE_OPEN("aClosedStoreHasNoOpenFiles", "open files after close()"),
    LEAVES_A_FILE_OPEN_IF_IT_REFUSES("aClosedStoreHasNoOpenFiles", "open files after a recover() that failed"),
    DELETES_A_DAMAGED_LOG("aDamagedLogThatIsRefusedStaysAsItIs", "the store then stays as it is"),
    NAMES_NO_REASON_FOR_A_FAILED_SYNC(
            "afterASyncThatFailedNothingIsEverReportedDurable", "writes fail with a StorageException"),
    RESETS_AFTER_CLOSE("aClosedStoreTakesNoMoreWrites", "a reset of a closed store"),
    READS_FROM_ITS_FIRST_ENTRY("compactionNeverDropsWhatFollows", "returns entry 1 or nothing"),
    SKIPS_AN_ENTRY_BEHIND_THE_STATE("aStoreOpensBehindAStateOnDisk", "later entries"),
    SAYS_IT_IS_NOT_DURABLE("aStoreThatKeepsFilesSaysThatItIsDurable", "behind snapshots in memory"),
    IS_DURABLE_ONLY_WHILE_OPEN("aStoreAlwaysGivesTheSameAnswerWhetherItIsDurable", "isDurable() never changes"),

    /** None: everything must pass. */
    NONE("", "");

    private final String sentence;
    private final String finding;

    Flaw(String sentence, String finding) {
        this.sentence = sentence;
        this.finding = finding;
    }

    /** The test that must fail. */
    String sentence() {
        return sentence;
    }

    /** What it must say. */
    String finding() {
        return finding;
    }
}
