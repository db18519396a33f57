package io.raftkit.bench.scenario;

import io.raftkit.model.Bytes;
import io.raftkit.spi.CompleteCapture;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A state machine without state. A request from {@link #taking} sleeps for the given time; others return at once. */
final class SleepingStateMachine implements StateMachine, CompleteCapture {
    private static final int REQUEST_BYTES = Integer.BYTES + 1;

    static Bytes taking(int millis, boolean hasTwoSteps) {
        return Bytes.wrap(ByteBuffer.allocate(REQUEST_BYTES)
                .putInt(millis)
                .put((byte) (hasTwoSteps ? 1 : 0))
                .array());
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        return query(command);
    }

    @Override
    public Bytes query(Bytes query) {
        if (query.length() == REQUEST_BYTES) {
            try {
                Thread.sleep(query.intAt(0));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return Bytes.EMPTY;
    }

    @Override
    public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
        return query.length() == REQUEST_BYTES && query.at(Integer.BYTES) == 1
                ? Optional.of(() -> query(query))
                : Optional.empty();
    }

    @Override
    public Capture capture() {
        return target -> {};
    }

    @Override
    public void restore(InputStream source) {}
}
