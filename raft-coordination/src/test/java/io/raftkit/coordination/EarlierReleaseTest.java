package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.coordination.PermitRequest.Side;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Below feature level 2, the state is that of the release 9a67eb78. */
class EarlierReleaseTest {
    /** As that release writes it: session 7 holds {@code lock/a}, and waits for it again. */
    private static final String SNAPSHOT = "0100000000000f424000000002"
            + "0000000000000007000000000000000100066c6f636b2f6100000001000000000000000f4240"
            + "0000000000000007000000000000000200066c6f636b2f610000000100000000000000000000"
            + "0000000000000000";

    private final CoordinationState state = new CoordinationState();

    private Bytes apply(int features, Bytes command) {
        return state.apply(new ApplyContext(1, 1, 1_000, 7, 0, event -> {}, features), command);
    }

    private static byte[] snapshotOf(CoordinationState source) throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        source.capture().writeTo(written);
        return written.toByteArray();
    }

    private static List<LockUse> usesIn(CoordinationState source) {
        return ListPage.decode(source.query(Messages.queryUses("", "", 0))).uses();
    }

    @Test
    void newCommandsHaveNoEffectAndSnapshotsAreTheSame() throws IOException {
        apply(Levels.SESSIONS, Messages.acquire(1, new PermitRequest("lock/a", 1, true, "")));
        apply(Levels.SESSIONS, Messages.acquire(2, new PermitRequest("lock/a", 1, true, "")));
        for (Bytes command : List.of(
                Messages.acquire(3, new PermitRequest("read-write/b", 1, true, "", Side.READ)),
                Messages.revoke("lock/a", 1, Long.MAX_VALUE),
                new LeaseRequest("lease/c", 1, 1_000, false, 0, "").encode())) {
            assertThat(apply(Levels.SESSIONS, command)).isEqualTo(Bytes.EMPTY);
        }
        assertThat(HexFormat.of().formatHex(snapshotOf(state))).isEqualTo(SNAPSHOT);
    }

    @Test
    void leavingAQueueWaitsForFeatureLevel3() throws IOException {
        state.restore(new ByteArrayInputStream(HexFormat.of().parseHex(SNAPSHOT)));
        assertThat(apply(Levels.REVISED_RULES, Messages.leaveQueue(2))).isEqualTo(Bytes.EMPTY);
        assertThat(usesIn(state)).hasSize(2);
    }

    @Test
    void locksOfAnEarlierSnapshotCanBeRevokedLater() throws IOException {
        state.restore(new ByteArrayInputStream(HexFormat.of().parseHex(SNAPSHOT)));
        apply(Levels.REVISED_RULES, Messages.revoke("lock/a", 1, Long.MAX_VALUE));

        CoordinationState restored = new CoordinationState();
        restored.restore(new ByteArrayInputStream(snapshotOf(state)));

        assertThat(usesIn(restored))
                .isEqualTo(usesIn(state))
                .extracting(LockUse::state)
                .containsExactly(LockUse.State.REVOKED, LockUse.State.WAITS);
    }
}
