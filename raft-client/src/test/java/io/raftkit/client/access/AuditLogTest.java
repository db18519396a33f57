package io.raftkit.client.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AuditLogTest {
    private final List<String> lines = new ArrayList<>();
    private final AtomicLong now = new AtomicLong();
    private final AuditLog log = new AuditLog(NodeId.of("n1"), lines::add, now::get);

    @Test
    void refusalsBeyondTheRateAreOnlyCounted() {
        for (int i = 0; i < AuditLog.REFUSALS_PER_MINUTE + 500; i++) {
            log.refused("POST /" + i, null, "machine" + i, "401");
        }
        assertThat(lines).hasSize(AuditLog.REFUSALS_PER_MINUTE);
        lines.clear();

        now.set(TimeUnit.MINUTES.toNanos(1));
        log.refused("POST /leader", Role.READ, "a", "403");

        assertThat(lines)
                .containsExactly(
                        "n1: refused 500 further requests within a minute",
                        "n1: POST /leader, role read, from a: refused: 403");
    }

    @Test
    void callerCanNeitherAddLinesNorMakeThemLong() {
        log.refused("POST /a\nn1: forged" + "x".repeat(100_000), null, "a", "401");

        assertThat(lines).singleElement().asString().hasLineCount(1).hasSizeLessThan(300);
    }
}
