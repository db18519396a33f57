package io.raftkit.examples.jobs;

import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The commands, queries and answers of the {@link JobQueue}. */
public final class Jobs {
    public static final Protocol<Command, Query, Answer> PROTOCOL =
            new Protocol<>(JsonCodec.of(Command.class), JsonCodec.of(Query.class), JsonCodec.of(Answer.class));

    private Jobs() {}

    public sealed interface Command {}

    public record Submit(String job) implements Command {
        public Submit {
            Objects.requireNonNull(job, "job");
        }
    }

    /** Takes the oldest job, which returns to the queue unless it is finished in time. Answers a {@link Ticket}. */
    public record Take(int timeoutMillis) implements Command {}

    public record Finish(long ticket) implements Command {}

    /** The command of the timer. */
    public record Expire(long ticket) implements Command {}

    /** The outside system has all messages up to this id. */
    public record Acknowledge(long upTo) implements Command {}

    public enum Query {
        OUTBOX,
        REPORT
    }

    public sealed interface Answer {}

    public record Done() implements Answer {}

    /** The command had no effect. */
    public record Ignored() implements Answer {}

    public record Ticket(long id, String job, long deadline) implements Answer {}

    /** The oldest messages that are not acknowledged. */
    public record Outbox(List<Message> messages) implements Answer {}

    /** How often each job is waiting or running. */
    public record Report(Map<String, Integer> jobs) implements Answer {}

    /** Later messages have greater ids, also after a restore. */
    public record Message(long id, String text) {}
}
