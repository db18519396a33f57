package demo;

import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.DeclaredStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.concurrent.Callable;

/** Writes and restores a declared state, for which raft-core reflects on this module and on raft-snapshot. */
public final class DeclaredState implements Callable<Void> {
    private record Account(List<String> owners) {}

    @Override
    public Void call() throws Exception {
        Bank bank = new Bank();
        bank.apply(null, "alice");
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        bank.capture().writeTo(snapshot);
        Bank restored = new Bank();
        restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));
        Main.check(restored.query("alice"), new Account(List.of("alice")));
        return null;
    }

    private static final class Bank
            extends DeclaredStateMachine<String, String, Account, PersistentMap<String, Account>> {
        Bank() {
            super(PersistentMap.empty());
        }

        @Override
        public Account apply(ApplyContext context, String owner) {
            setState(state().with(owner, new Account(List.of(owner))));
            return query(owner);
        }

        @Override
        public Account query(String owner) {
            return state().get(owner);
        }
    }
}
