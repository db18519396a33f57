package io.raftkit.system.swarm;

import io.raftkit.model.TimedCommand;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.DeclaredStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** The {@link Ledger} with a declared state, which has a schema. */
final class DeclaredLedger<C extends Release.Command, S extends Release.State<S>>
        extends DeclaredStateMachine<C, String, String, S> {
    private final transient Release<C, S> release;
    private final transient Ledger ledger;

    DeclaredLedger(Release<C, S> release, Ledger ledger) {
        super(release.initial());
        this.release = release;
        this.ledger = ledger;
    }

    @Override
    public String apply(ApplyContext context, C command) {
        setState(state().after(command, ledger.apply(context, command, state().books())));
        requireCommonAccounts();
        return ledger.result(state().books());
    }

    @Override
    public String query(String query) {
        return ledger.answer(query, state().books());
    }

    @Override
    public Optional<QueryCapture<String>> captureQuery(String query) {
        return ledger.captureQuery(query, state().books());
    }

    @Override
    public Optional<TimedCommand<C>> nextTimer() {
        return ledger.nextTimer(state().books(), release.post());
    }

    @Override
    public void restore(InputStream source) throws IOException {
        super.restore(source);
        ledger.restored(state().books());
        requireCommonAccounts();
    }

    private void requireCommonAccounts() {
        Accounts own = state().accounts();
        Accounts common =
                ledger.application.accounts.computeIfAbsent(state().books().hash(), any -> own);
        Replica replica = ledger.replica();
        replica.group.expect(
                own.equals(common), "No Acknowledged Write Lost", () -> replica + " has " + own + ", not " + common);
    }
}
