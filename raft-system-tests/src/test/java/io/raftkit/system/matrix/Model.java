package io.raftkit.system.matrix;

import java.util.Map;
import java.util.TreeMap;

/** Makes up the deposits for one {@link Ledger}, and predicts its answers, its events and its state. */
final class Model {
    private final Map<String, Long> entries = new TreeMap<>();

    /** A deposit, and what it must cause. */
    record Step(Ledger.Deposit deposit, String answer, String event) {}

    /** The next deposit. One that is made in a session counts as if that had ended. */
    Step next(boolean isInSession, boolean isSlow) {
        long serial = entries.merge("deposits", 1L, Long::sum);
        if (isInSession) {
            entries.merge("deposits of ended sessions", 1L, Long::sum);
        }
        entries.put(Ledger.BOOKED, serial);
        String account = isSlow ? Ledger.SLOW : "account " + serial % 5;
        long balance = entries.merge(account, serial * serial, Long::sum);
        return new Step(
                new Ledger.Deposit(serial, account, serial * serial), String.valueOf(balance), account + "=" + balance);
    }

    /** The answer to {@link Ledger#PREDICTED}. */
    String state() {
        return entries.toString();
    }
}
