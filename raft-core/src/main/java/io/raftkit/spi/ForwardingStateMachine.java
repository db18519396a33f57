package io.raftkit.spi;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The base class for a wrapper of a state machine. It delegates every method, including those that later releases add.
 * Override the methods that you need, and call {@code super}. For a state on disk, extend {@link
 * ForwardingDurableStateMachine}.
 *
 * <p>A wrapper that changes the bytes of commands or results must do so in {@link #apply}, {@link #check}, {@link
 * #comparedPart} and {@link #nextTimer}. Queries pass through both {@link #captureQuery} and {@link #query}.
 *
 * <p>The node finds the delegate's schemas, {@link RiskSource}, {@link Verifiable} and {@link StateRows} through {@link
 * #wrappedStateMachines}, so the wrapper need not implement those interfaces.
 *
 * <p>If a wrapper did not delegate {@code sessionEnded} before, delegating it changes how the log is applied. In an
 * existing cluster, override that method, and call {@code super} only from a new application version on.
 */
public abstract class ForwardingStateMachine implements StateMachine, AutoCloseable {
    private final StateMachine delegate;

    /** Wraps a state machine. To wrap a typed one, pass the result of {@code Protocol.stateMachine}. */
    protected ForwardingStateMachine(StateMachine delegate) {
        this.delegate = Objects.requireNonNull(delegate, "delegate");
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        return delegate.apply(context, command);
    }

    @Override
    public OptionalInt check(Bytes command) {
        return delegate.check(command);
    }

    @Override
    public Bytes query(Bytes query) {
        return delegate.query(query);
    }

    @Override
    public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
        return delegate.captureQuery(query);
    }

    @Override
    public Capture capture() {
        return delegate.capture();
    }

    @Override
    public void restore(InputStream source) throws IOException {
        delegate.restore(source);
    }

    @Override
    public void sessionEnded(ApplyContext context, long session) {
        delegate.sessionEnded(context, session);
    }

    @Override
    public Optional<TimedCommand<Bytes>> nextTimer() {
        return delegate.nextTimer();
    }

    @Override
    public Bytes comparedPart(Bytes command, Bytes result) {
        return delegate.comparedPart(command, result);
    }

    @Override
    public List<?> wrappedStateMachines() {
        return List.of(delegate);
    }

    /**
     * Closes the delegate if it is {@link AutoCloseable}. Servers and hosts close the state machines that they open.
     */
    @Override
    public void close() throws IOException {
        if (delegate instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (IOException | RuntimeException e) {
                throw e;
            } catch (Exception e) {
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                throw new IOException("cannot close " + delegate.getClass().getName(), e);
            }
        }
    }
}
