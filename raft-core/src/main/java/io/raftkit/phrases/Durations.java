package io.raftkit.phrases;

import java.math.BigDecimal;
import java.time.Duration;

/** Formats durations for messages, where the ISO form of {@link Duration#toString} is hard to read. */
public final class Durations {
    private Durations() {}

    /** The exact value, such as {@code 1.5 s}, or {@code 299 ms} below one second. */
    public static String text(Duration time) {
        BigDecimal seconds = BigDecimal.valueOf(time.getSeconds()).add(BigDecimal.valueOf(time.getNano(), 9));
        boolean isShort = !time.isZero() && seconds.abs().compareTo(BigDecimal.ONE) < 0;
        BigDecimal amount = isShort ? seconds.movePointRight(3) : seconds;
        return amount.stripTrailingZeros().toPlainString() + (isShort ? " ms" : " s");
    }
}
