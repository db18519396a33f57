package io.raftkit.cli.cluster;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The members that hold back a new application version, and their reasons. The live page has the same rules. */
final class VersionHolds {
    private enum Reason {
        OLDER_VERSION("runs an older version"),
        NOT_CAUGHT_UP("has not caught up"),
        CONFIRMATION("waits for 'raftkit version confirm'"),
        NO_ANSWER("does not answer"),
        UNKNOWN("unknown: not asked, or RaftKit before 0.4.0");

        private final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    private final Map<String, ServerView> members;
    private final long inForce;
    private final long newest;
    private final boolean isPending;

    VersionHolds(Map<String, ServerView> members) {
        this.members = members;
        this.inForce = members.values().stream()
                .mapToLong(ServerView::versionInForce)
                .max()
                .orElse(0);
        List<ServerView.Release> releases = members.values().stream()
                .flatMap(view -> view.release().stream())
                .toList();
        this.newest = releases.stream()
                .mapToLong(each -> Objects.requireNonNullElse(each.application(), 0L))
                .max()
                .orElse(0);
        this.isPending = newest > inForce || releases.stream().anyMatch(ServerView.Release::awaitsConfirmation);
    }

    /** The reason of a member for JSON; empty if it holds nothing back. */
    Optional<String> label(ServerView member) {
        return isPending ? reason(member).map(reason -> reason.name().toLowerCase(Locale.ROOT)) : Optional.empty();
    }

    private Optional<Reason> reason(ServerView member) {
        ServerView.Release release = member.release().orElse(null);
        if (release == null || release.application() == null || release.declared() == null) {
            return Optional.of(member.isRunning() ? Reason.UNKNOWN : Reason.NO_ANSWER);
        }
        if (release.application() < newest) {
            return Optional.of(Reason.OLDER_VERSION);
        }
        if (release.awaitsConfirmation()) {
            return Optional.of(Reason.CONFIRMATION);
        }
        return release.declared() < newest ? Optional.of(Reason.NOT_CAUGHT_UP) : Optional.empty();
    }

    /** Each member's version; empty unless an upgrade is under way. */
    Optional<Table> table() {
        Table table = new Table("NODE", "RUNS", "IN FORCE", "HOLDS BACK APPLICATION VERSION " + newest);
        members.forEach((id, view) -> table.add(
                id,
                view.release()
                        .map(ServerView.Release::application)
                        .map(Object::toString)
                        .orElse("?"),
                inForce,
                reason(view).map(reason -> reason.text).orElse("no")));
        return isPending ? Optional.of(table) : Optional.empty();
    }
}
