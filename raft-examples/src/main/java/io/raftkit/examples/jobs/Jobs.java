package io.raftkit.examples.jobs;

import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.Returns;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The commands, queries and answers of the {@link JobQueue}. */
public final class Jobs {
    public static final Protocol<Command, Query, Answer> PROTOCOL =
            new Protocol<>(JsonCodec.of(Command.class), JsonCodec.of(Query.class), JsonCodec.of(Answer.class));

    private Jobs() {}

    public sealed interface Command {}

    public record Submit(String job) implements Command, Returns<Done> {
        public Submit {
            Objects.requireNonNull(job, "job");
        }
    }

    /**
     * Takes the oldest waiting job, which returns to the queue unless it is finished in time. Answers a {@link Ticket},
     * or {@link Ignored} if no job is waiting.
     */
    public record Take(int timeoutMillis) implements Command {}

    public record Finish(long ticket) implements Command {}

    /** Proposed by the state machine's timer when a ticket's deadline has passed. Returns the job to the queue. */
    public record Expire(long ticket) implements Command {}

    /** Confirms that the outside system has stored all messages up to this id, so the outbox can drop them. */
    public record Acknowledge(long upTo) implements Command, Returns<Done> {}

    public sealed interface Query {}

    public record ReadOutbox() implements Query, Returns<Outbox> {}

    public record ReadReport() implements Query, Returns<Report> {}

    public sealed interface Answer {}

    public record Done() implements Answer {}

    /** The command had no effect. */
    public record Ignored() implements Answer {}

    public record Ticket(long id, String job, long deadline) implements Answer {}

    /** The oldest messages that are not acknowledged. */
    public record Outbox(List<Message> messages) implements Answer {}

    /** For each job text, the number of waiting or running jobs with that text. */
    public record Report(Map<String, Integer> jobs) implements Answer {}

    /** A message in the outbox. Later messages have greater ids, also after the restore of a backup. */
    public record Message(long id, String text) {}
}
