package io.raftkit.coordination;

import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The disk under a log. While it is full, writes wait, as with the log on MapDB. */
final class FillableDisk {
    private DiskListener listener = DiskListener.NONE;
    private CompletableFuture<Void> room = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> lastWrite = room;

    LogStore under(LogStore log) {
        Class<?>[] types = {LogStore.class};
        return (LogStore) Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, values) -> {
            if (values != null && values[0] instanceof LogStore.Context context) {
                listener = context.listener();
            }
            Object result = method.invoke(log, values);
            return result instanceof CompletionStage<?> written && !lastWrite.isDone() ? inTurn(written) : result;
        });
    }

    private CompletableFuture<Void> inTurn(CompletionStage<?> written) {
        CompletableFuture<Void> reported = new CompletableFuture<>();
        lastWrite = lastWrite.runAfterBoth(written, () -> reported.complete(null));
        return reported;
    }

    void fill() {
        if (lastWrite.isDone()) {
            room = new CompletableFuture<>();
            lastWrite = room;
            listener.full();
        }
    }

    void makeRoom() {
        if (room.complete(null)) {
            listener.hasRoom();
        }
    }
}
