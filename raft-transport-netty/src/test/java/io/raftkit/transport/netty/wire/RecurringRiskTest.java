package io.raftkit.transport.netty.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Risk;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecurringRiskTest {
    @Test
    void endsAMinuteAfterItsLastOccurrence() {
        AtomicLong seconds = new AtomicLong();
        TransportLog log = new TransportLog("n1", line -> {}, () -> TimeUnit.SECONDS.toNanos(seconds.get()));
        log.recurringRisk("dropped a message", "too long");
        seconds.set(50);
        log.recurringRisk("dropped a message", "too long");
        seconds.set(109);
        assertThat(log.risks()).containsExactly(new Risk(Risk.Kind.OTHER, "n1: dropped a message: too long"));
        seconds.set(110);
        assertThat(log.risks()).isEmpty();
    }
}
