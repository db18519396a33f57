package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.StateMachine;
import org.junit.jupiter.api.Test;

/** A typed state machine refuses a command before the log. */
class CheckedProposalsTest extends Deployments {
    private static final Version<Long> AMOUNTS = new Version<>(Long.class, amount -> amount);

    private boolean refusesDebts = true;

    @Override
    <C> StateMachine machine(String id, Version<C> version) {
        return version.protocol().stateMachine(new Ledger<>(version.amount()) {
            @Override
            public void checkProposal(C command) {
                if (refusesDebts && version.amount().applyAsLong(command) < 0) {
                    throw new IllegalArgumentException("the amount is negative");
                }
            }
        });
    }

    @Test
    void refusedCommandHasNoEffectAtAnyNode() {
        startAll(AMOUNTS, 1);

        ids.forEach(id -> assertRefused(id, AMOUNTS, -5L, "the amount is negative"));

        assertThat(propose("n1", AMOUNTS, 5L)).isEqualTo(5);
        assertAllHave(5);
    }

    @Test
    void replayIsNotChecked() {
        refusesDebts = false;
        startAll(AMOUNTS, 1);
        propose("n1", AMOUNTS, -5L);

        refusesDebts = true;
        restartAll(AMOUNTS, 1);

        assertAllHave(-5);
    }
}
