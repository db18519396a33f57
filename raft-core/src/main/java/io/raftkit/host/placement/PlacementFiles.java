package io.raftkit.host.placement;

import io.raftkit.deployment.Step;
import io.raftkit.error.StorageException;
import io.raftkit.host.placement.PlacementMessage.Order;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Persists placement state in the files: {@code drained}, {@code growing/NAME.voters}, and {@code moves/NAME.order} for
 * {@link ProvisionalReplicas}. The files are written one at a time, off the placement loop. A host without a directory
 * persists nothing.
 */
final class PlacementFiles {
    private static final Log LOG = Log.of(PlacementFiles.class);
    private static final String DRAINED = "drained";
    private static final String MOVES = "moves";
    private static final String SUFFIX = ".order";
    private static final String GROWING = "growing";
    private static final String GROWING_SUFFIX = ".voters";

    private interface Change {
        void apply(Path file) throws IOException;
    }

    private final PlacementContext context;
    private final @Nullable Path root;
    private final Map<GroupId, Step.MarkGrowing> growing = new ConcurrentSkipListMap<>();
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private volatile boolean isDrained;

    PlacementFiles(PlacementContext context, @Nullable Path root) {
        this.context = context;
        this.root = root;
    }

    /** Reads the files while the host starts, and returns the stored orders of unfinished moves. */
    List<Order> read() {
        List<Order> orders = new ArrayList<>();
        isDrained = root != null && Files.exists(root.resolve(DRAINED));
        readEach(MOVES, SUFFIX, content -> {
            if (PlacementCodec.decode(content).orElse(null) instanceof Order order) {
                orders.add(order);
            }
        });
        readEach(GROWING, GROWING_SUFFIX, content -> remember(decode(content)));
        return orders;
    }

    private void readEach(String directory, String suffix, Consumer<Bytes> reader) {
        if (root == null || !Files.isDirectory(root.resolve(directory))) {
            return;
        }
        try (Stream<Path> files = Files.list(root.resolve(directory))) {
            for (Path file : files.filter(each -> each.toString().endsWith(suffix))
                    .sorted()
                    .toList()) {
                try {
                    reader.accept(Bytes.wrap(Files.readAllBytes(file)));
                } catch (IllegalArgumentException e) {
                    LOG.warn("{} ignores the damaged file {}: {}", context.settings(), file, e.getMessage());
                }
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                    "{} cannot read its unfinished work in {}: {}. It starts without the records of unfinished moves or"
                            + " recoveries that it could not read",
                    context.settings(),
                    directory,
                    e.toString());
        }
    }

    private static Step.MarkGrowing decode(Bytes content) {
        List<String> lines = content.toUtf8().lines().toList();
        if (lines.size() < 3) {
            throw new IllegalArgumentException("it has fewer than three lines");
        }
        return new Step.MarkGrowing(
                GroupId.of(lines.get(0)), new ClusterId(UUID.fromString(lines.get(1))), Integer.parseInt(lines.get(2)));
    }

    /** The markers of recovered groups that still need more voters. Called on any thread. */
    List<Step.MarkGrowing> growing() {
        return List.copyOf(growing.values());
    }

    /** Stores a group's target voter count, or deletes it if 0. The change becomes visible once it is durable. */
    CompletableFuture<Void> set(Step.MarkGrowing mark) {
        if (root == null) {
            remember(mark);
        }
        return change(GROWING, directory -> {
            Path file = directory.resolve(mark.group() + GROWING_SUFFIX);
            DurableFiles.createDirectories(directory);
            if (mark.voters() > 0) {
                DurableFiles.write(
                        file, Bytes.utf8(mark.group() + "\n" + mark.parent().value() + "\n" + mark.voters() + "\n"));
            } else {
                DurableFiles.delete(file);
            }
            remember(mark);
        });
    }

    private void remember(Step.MarkGrowing mark) {
        if (mark.voters() > 0) {
            growing.put(mark.group(), mark);
        } else {
            growing.remove(mark.group());
        }
    }

    /** Whether this host is marked as drained. Called on any thread. */
    boolean isDrained() {
        return isDrained;
    }

    /**
     * Writes or deletes the marker file durably, and then sets the drained flag. The file is empty, so it usually fits
     * on a full disk.
     */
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
            DurableFiles.write(directory.resolve(order.group() + SUFFIX), PlacementCodec.encode(order));
        });
    }

    void forget(GroupId group) {
        var _ = change(MOVES, directory -> DurableFiles.delete(directory.resolve(group + SUFFIX)));
    }

    private CompletableFuture<Void> change(String name, Change change) {
        if (root == null) {
            return CompletableFuture.completedFuture(null);
        }
        Path file = root.resolve(name);
        CompletableFuture<Void> result = new CompletableFuture<>();
        var _ = last.whenComplete((nothing, failure) -> context.runApart(result, () -> {
            try {
                change.apply(file);
            } catch (IOException e) {
                String text = context.settings() + " cannot change " + file + ": " + e;
                LOG.warn("{}", text);
                throw new StorageException(text, e);
            }
        }));
        last = result;
        return result;
    }
}
