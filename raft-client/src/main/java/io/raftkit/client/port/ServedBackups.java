package io.raftkit.client.port;

import io.raftkit.client.admin.Operation;
import io.raftkit.client.backup.BackupSender;
import io.raftkit.client.protocol.Failure;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.client.protocol.Requests;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The backups that one client is reading. Runs on the loop of its connection.
 *
 * <p>Their requests are of the kind {@link Kind#SNAPSHOT}, with a text such as {@link Requests#BEGIN_BACKUP} and a
 * {@code value} that identifies the backup.
 */
final class ServedBackups {

    private static final int MAX_OPEN = 4;

    private record Open(ServedGroup group, BackupSender sender) {}

    private final Map<Long, Open> open = new HashMap<>();

    static boolean includes(Frame request) {
        return Requests.operation(request).orElse(null) == Operation.BACKUP;
    }

    /** Serves a request to begin, continue or end a backup, and passes the reply to {@code target}. */
    void serve(ServedGroup group, Frame request, Consumer<Frame> target) {
        long number = request.number();
        var _ = piece(group, request.text(), request.value())
                .whenComplete((piece, failure) -> target.accept(
                        failure == null
                                ? new Frame(Kind.ANSWER, number, 0, "", piece)
                                : Failure.encode(number, failure)));
    }

    private CompletableFuture<Bytes> piece(ServedGroup group, String step, long id) {
        if (step.equals(Requests.BEGIN_BACKUP) && !open.containsKey(id)) {
            if (open.size() == MAX_OPEN) {
                throw new OverloadedException("this client is reading " + MAX_OPEN + " backups: close one first");
            }
            open.put(id, new Open(group, new BackupSender(group.node().administration())));
        }
        Open backup = open.get(id);
        if (backup == null) {
            throw new UnreachableException("the connection was lost during the backup: start it again");
        }
        BackupSender sender = backup.sender();
        if (step.equals(Requests.END_BACKUP)) {
            open.remove(id);
            sender.close();
            return CompletableFuture.completedFuture(Bytes.EMPTY);
        }
        return sender.next();
    }

    /** Releases the backups of a group that this connection no longer serves. */
    void close(ServedGroup group) {
        open.values().stream()
                .filter(backup -> backup.group().equals(group))
                .forEach(backup -> backup.sender().close());
        open.values().removeIf(backup -> backup.group().equals(group));
    }

    /** Releases all backups, because the connection has ended. */
    void close() {
        open.values().forEach(backup -> backup.sender().close());
        open.clear();
    }
}
