package io.raftkit.system.swarm;

import io.raftkit.model.TimedCommand;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** The {@link Ledger} with hand-written snapshots. */
class PlainLedger<C extends Release.Command> implements TypedStateMachine<C, String, String> {
    final Ledger ledger;
    private final Release<C, ?> release;
    Books books = Books.EMPTY;

    PlainLedger(Release<C, ?> release, Ledger ledger) {
        this.release = release;
        this.ledger = ledger;
    }

    @Override
    public String apply(ApplyContext context, C command) {
        books = ledger.apply(context, command, books);
        return ledger.result(books);
    }

    @Override
    public String query(String query) {
        return ledger.answer(query, books);
    }

    @Override
    public Optional<QueryCapture<String>> captureQuery(String query) {
        return ledger.captureQuery(query, books);
    }

    @Override
    public Optional<TimedCommand<C>> nextTimer() {
        return ledger.nextTimer(books, release.post());
    }

    @Override
    public Capture capture() {
        Books captured = books;
        return target -> {
            DataOutputStream fields = new DataOutputStream(target);
            fields.writeLong(ledger.application.captureTime.getAsLong());
            captured.writeTo(fields);
        };
    }

    @Override
    public void restore(InputStream source) throws IOException {
        source.skipNBytes(Long.BYTES);
        books = ledger.restored(Books.readFrom(new DataInputStream(source)));
    }
}
