package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GapReportTest {
    private static final String IS_DURABLE = "aStoreAlwaysGivesTheSameAnswerWhetherItIsDurable";

    @Test
    void onlyAContractWithoutPowerFailuresSaysThatSyncsAreNotChecked() {
        assertThat(ContractRun.gapsOf(MemoryLogStoreContractTest.class, IS_DURABLE))
                .contains("syncs", "killed");
        assertThat(ContractRun.gapsOf(MemorySnapshotStoreContractTest.class, IS_DURABLE))
                .contains("syncs", "killed");
        assertThat(ContractRun.gapsOf(ContractOfFlawedStores.class, IS_DURABLE))
                .contains("killed")
                .doesNotContain("syncs");
    }

    @Test
    void aSkippedTestIsNamedWithItsReason() {
        assertThat(ContractRun.gapsOf(MemorySnapshotStoreContractTest.class, "twoRunningNodesDoNotShareAPlace"))
                .contains("twoRunningNodesDoNotShareAPlace (the snapshots are in memory)");
    }

    @Test
    void aMethodThatAWrapperDropsIsNamed() {
        assertThat(ContractRun.gapsOf(UnclaimedStoreTest.HasNoClaim.class, IS_DURABLE))
                .containsPattern("claim\\(\\) of .*PlainSnapshotFiles, which the wrapper .*Unclaimed does not pass on");
    }
}
