package io.raftkit.consensus;

import io.raftkit.model.LogId;
import io.raftkit.model.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes messages that no correct server sends. A faulty or malicious server must not be able to exhaust the range
 * of terms or indexes.
 */
final class MessageValidator {
    /** The largest plausible increase of the term: no server misses this many elections. */
    private static final long MAX_TERM_JUMP = 1L << 32;

    /** At a million entries a second, a log reaches this index after a hundred thousand years. */
    private static final long MAX_INDEX = 1L << 62;

    private MessageValidator() {}

    /** Describes what is wrong with a message, given the receiver's {@code currentTerm}; null if nothing is. */
    static @Nullable String objection(Message.OfTerm message, long currentTerm) {
        if (message.term() - currentTerm > MAX_TERM_JUMP) {
            return "it says term " + message.term() + ", and the term here is " + currentTerm;
        }
        String objection = objection(lastNamed(message), message.term());
        if (objection == null && message instanceof Message.AppendEntries request) {
            return objection(request.previous(), message.term());
        }
        if (objection == null && message instanceof Message.InstallSnapshot request) {
            return objection(request.snapshot());
        }
        return objection;
    }

    private static @Nullable String objection(LogId named, long term) {
        if (named.index() >= MAX_INDEX) {
            return "it says that its log reaches index " + named.index();
        }
        if (named.term() > term) {
            return "in term " + term + " it names the entry " + named;
        }
        boolean isFirst = named.index() == 0;
        boolean isOfNoTerm = named.term() == 0;
        return isFirst == isOfNoTerm ? null : "it names the entry " + named;
    }

    private static @Nullable String objection(Snapshot snapshot) {
        long configurationIndex = snapshot.metadata().configurationIndex();
        return configurationIndex <= snapshot.index()
                ? null
                : "its snapshot ends at " + snapshot.lastIncluded() + " and has the configuration of entry "
                        + configurationIndex;
    }

    private static LogId lastNamed(Message.OfTerm message) {
        return switch (message) {
            case Message.AppendEntries request ->
                request.entries().isEmpty()
                        ? request.previous()
                        : request.entries().getLast().id();
            case Message.AppendEntriesResponse response -> response.match();
            case Message.InstallSnapshot request -> request.snapshot().lastIncluded();
            case QuietMessage.Mark mark -> mark.last();
            case Message.InstallSnapshotResponse response -> response.lastIncluded();
            case Message.RequestVote request -> request.lastLog();
            case Message.RequestPreVote request -> request.lastLog();
            case Message.PreVoteResponse _,
                    Message.VoteResponse _,
                    Message.TimeoutNow _,
                    QuietMessage.Acknowledgement _ -> LogId.ZERO;
        };
    }
}
