package io.raftkit.runtime.request;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeStatus;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.version.Declarations;
import io.raftkit.spi.EventLoop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One request of {@code RaftNode.confirmVersion}, which succeeds when the version is active, or its dry run. */
final class VersionConfirmation {
    private final NodeSettings settings;
    private final StartedNode node;
    private final int version;
    private final boolean isDryRun;
    private final CompletableFuture<Long> answer;
    private final EventLoop apply;
    private final long deadline;

    VersionConfirmation(
            NodeSettings settings, StartedNode node, int version, boolean isDryRun, CompletableFuture<Long> answer) {
        this.settings = settings;
        this.node = node;
        this.version = version;
        this.isDryRun = isDryRun;
        this.answer = answer;
        this.apply = node.loops().apply();
        this.deadline = apply.nanoTime() + settings.config().requestTimeout().toNanos();
    }

    void begin() {
        NodeStatus status = node.status();
        if (status.leader() != null
                && node.rollout().isProving(status.configuration())
                && apply.nanoTime() < deadline
                && !answer.isDone()) {
            // This node is about to declare its version, so try again shortly.
            apply.schedule(settings.config().heartbeatInterval().toNanos(), this::begin);
            return;
        }
        var _ = CompletableFuture.completedFuture(node.reads())
                .thenCompose(PendingReads::catchUp)
                .thenComposeAsync(any -> confirm(), apply::execute)
                .whenCompleteAsync(
                        (any, failure) -> {
                            if (failure == null) {
                                awaitEffect();
                            } else {
                                answer.completeExceptionally(failure);
                            }
                        },
                        apply::execute);
    }

    private CompletableFuture<?> confirm() {
        if (isInForce()) {
            return CompletableFuture.completedFuture(version);
        }
        objection().ifPresent(reason -> {
            throw new InvalidRequestException("application version " + version + " is not confirmed: " + reason);
        });
        return isDryRun
                ? CompletableFuture.completedFuture(version)
                : node.proposals().submit(Declarations.confirming(version));
    }

    private Optional<String> objection() {
        Configuration configuration = node.status().configuration();
        Levels levels = configuration.levels();
        if (version < levels.application()) {
            return Optional.of("version " + levels.application() + " is active already");
        }
        if (levels.features() < Levels.SHAPES) {
            return Optional.of("that needs feature level " + Levels.SHAPES + ", and the cluster is at "
                    + levels.features() + ". Start all members, so that the level rises, or remove holdVersion");
        }
        return node.rollout().declarations().objectionTo(version, configuration);
    }

    /**
     * Whether the application version is fully active. Comparing numbers is not enough: schemas that were changed
     * without raising the version may still await confirmation ({@code holdVersion}).
     */
    private boolean isInForce() {
        NodeStatus status = node.status();
        Declarations all = node.rollout().declarations();
        return status.configuration().levels().application() == version
                && status.lastApplied() >= status.configurationIndex()
                && (settings.levels().application() != version
                        || !node.rollout().isAheadOf(status.configuration()))
                && all.members().entrySet().stream()
                        .noneMatch(each -> all.holders().contains(each.getKey())
                                && each.getValue().version() == version);
    }

    private void awaitEffect() {
        if (isDryRun || isInForce()) {
            answer.complete((long) version);
        } else if (apply.nanoTime() >= deadline) {
            answer.completeExceptionally(new OutcomeUnknownException("application version " + version
                    + " is not active yet: " + objection().orElse("it is confirmed, and begins once all members run")));
        } else if (!answer.isDone()) {
            apply.schedule(settings.config().heartbeatInterval().toNanos(), this::awaitEffect);
        }
    }
}
