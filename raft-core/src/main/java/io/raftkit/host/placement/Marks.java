package io.raftkit.host.placement;

import io.raftkit.error.StorageException;
import io.raftkit.host.placement.Note.Order;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that outlast a restart: {@code drained}, and {@code moves/NAME.order} for {@link ProvisionalReplicas}. They
 * change one at a time, apart from the loop. A host without a directory has none.
 */
final class Marks {
    private static final Logger LOG = LoggerFactory.getLogger(Marks.class);
    private static final String DRAINED = "drained";
    private static final String MOVES = "moves";
    private static final String SUFFIX = ".order";

    private interface Change {
        void apply(Path file) throws IOException;
    }

    private final Site site;
    private final @Nullable Path root;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private volatile boolean isDrained;

    Marks(Site site, @Nullable Path root) {
        this.site = site;
        this.root = root;
    }

    /** Reads the files while the host starts, and returns the orders. */
    List<Order> read() {
        List<Order> orders = new ArrayList<>();
        isDrained = root != null && Files.exists(root.resolve(DRAINED));
        if (root != null && Files.isDirectory(root.resolve(MOVES))) {
            try (Stream<Path> files = Files.list(root.resolve(MOVES))) {
                for (Path file : files.filter(each -> each.toString().endsWith(SUFFIX))
                        .sorted()
                        .toList()) {
                    if (Notes.decode(Bytes.wrap(Files.readAllBytes(file))).orElse(null) instanceof Order order) {
                        orders.add(order);
                    }
                }
            } catch (IOException | UncheckedIOException e) {
                LOG.warn("{} cannot read its unfinished moves: {}", site.settings(), e.toString());
            }
        }
        return orders;
    }

    /** From any thread. */
    boolean isDrained() {
        return isDrained;
    }

    /** Takes effect when it is durable. The file is empty, so that most full disks take it. */
    CompletableFuture<Void> setDrained(boolean value) {
        if (root == null) {
            isDrained = value;
        }
        return change(DRAINED, file -> {
            if (value) {
                DurableFiles.write(file, Bytes.EMPTY);
            } else {
                DurableFiles.delete(file);
            }
            isDrained = value;
        });
    }

    CompletableFuture<Void> keep(Order order) {
        return change(MOVES, directory -> {
            DurableFiles.createDirectories(directory);
            DurableFiles.write(directory.resolve(order.group() + SUFFIX), Notes.encode(order));
        });
    }

    void forget(GroupId group) {
        var unused = change(MOVES, directory -> DurableFiles.delete(directory.resolve(group + SUFFIX)));
    }

    private CompletableFuture<Void> change(String name, Change change) {
        if (root == null) {
            return CompletableFuture.completedFuture(null);
        }
        Path file = root.resolve(name);
        CompletableFuture<Void> result = new CompletableFuture<>();
        var unused = last.whenComplete((nothing, failure) -> site.runApart(result, () -> {
            try {
                change.apply(file);
            } catch (IOException e) {
                String text = site.settings() + " cannot change " + file + ": " + e;
                LOG.warn("{}", text);
                throw new StorageException(text, e);
            }
        }));
        last = result;
        return result;
    }
}
