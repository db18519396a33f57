package io.raftkit.examples.jobs;

import io.raftkit.examples.jobs.Jobs.Acknowledge;
import io.raftkit.examples.jobs.Jobs.Answer;
import io.raftkit.examples.jobs.Jobs.Command;
import io.raftkit.examples.jobs.Jobs.Done;
import io.raftkit.examples.jobs.Jobs.Expire;
import io.raftkit.examples.jobs.Jobs.Finish;
import io.raftkit.examples.jobs.Jobs.Ignored;
import io.raftkit.examples.jobs.Jobs.Message;
import io.raftkit.examples.jobs.Jobs.Outbox;
import io.raftkit.examples.jobs.Jobs.Query;
import io.raftkit.examples.jobs.Jobs.ReadReport;
import io.raftkit.examples.jobs.Jobs.Report;
import io.raftkit.examples.jobs.Jobs.Submit;
import io.raftkit.examples.jobs.Jobs.Take;
import io.raftkit.examples.jobs.Jobs.Ticket;
import io.raftkit.model.TimedCommand;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.DeclaredStateMachine;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Hands out jobs with a deadline, and puts a message into its outbox when one is finished or overdue. */
public class JobQueue extends DeclaredStateMachine<Command, Query, Answer, JobQueue.State> {
    private static final int MESSAGES_AT_ONCE = 100;

    /**
     * The queue's state. {@code waiting}, {@code running} and {@code outbox} are keyed by job id, ticket id and message
     * id.
     */
    public record State(
            long lastId,
            PersistentMap<Long, String> waiting,
            PersistentMap<Long, Ticket> running,
            PersistentMap<Long, String> outbox,
            PersistentMap<Deadline, Boolean> deadlines) {
        State enqueue(long id, String job) {
            return new State(id, waiting.with(id, job), running, outbox, deadlines);
        }

        State begin(long queued, Ticket ticket) {
            return new State(
                    ticket.id(),
                    waiting.without(queued),
                    running.with(ticket.id(), ticket),
                    outbox,
                    deadlines.with(Deadline.of(ticket), true));
        }

        State end(Ticket ticket, long id, String message) {
            return new State(
                    id,
                    waiting,
                    running.without(ticket.id()),
                    outbox.with(id, message),
                    deadlines.without(Deadline.of(ticket)));
        }
    }

    public record Deadline(long at, long ticket) implements Comparable<Deadline> {
        static Deadline of(Ticket ticket) {
            return new Deadline(ticket.deadline(), ticket.id());
        }

        @Override
        public int compareTo(Deadline other) {
            return at == other.at ? Long.compare(ticket, other.ticket) : Long.compare(at, other.at);
        }
    }

    public JobQueue() {
        super(new State(0, PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty()));
    }

    @Override
    public Answer apply(ApplyContext context, Command command) {
        long now = context.timestamp();
        // A counter, or the index of the entry, would repeat after the restore of a backup.
        long id = Math.max(state().lastId() + 1, now * 1000);
        return switch (command) {
            case Submit(String job) -> done(state().enqueue(id, job));
            case Take take -> take(id, now + take.timeoutMillis());
            case Finish finish -> {
                Ticket ticket = state().running().get(finish.ticket());
                yield ticket == null ? new Ignored() : done(state().end(ticket, id, ticket.job() + " is finished"));
            }
            case Expire expire -> expire(expire, id, now);
            case Acknowledge acknowledge -> acknowledge(acknowledge.upTo());
        };
    }

    private Answer take(long id, long deadline) {
        if (state().waiting().size() == 0) {
            return new Ignored();
        }
        Map.Entry<Long, String> oldest = state().waiting().first();
        Ticket ticket = new Ticket(id, oldest.getValue(), deadline);
        setState(state().begin(oldest.getKey(), ticket));
        return ticket;
    }

    @Override
    public Optional<TimedCommand<Command>> nextTimer() {
        Optional<Deadline> earliest = state().deadlines().stream().findFirst().map(Map.Entry::getKey);
        return earliest.map(next -> new TimedCommand<>(next.at(), new Expire(next.ticket())));
    }

    private Answer expire(Expire command, long id, long now) {
        Ticket ticket = state().running().get(command.ticket());
        if (ticket == null || now < ticket.deadline()) {
            return new Ignored(); // finished meanwhile, repeated, or early
        }
        return done(state().end(ticket, id, ticket.job() + " is overdue").enqueue(id, ticket.job()));
    }

    private Answer acknowledge(long upTo) {
        State old = state();
        PersistentMap<Long, String> left = old.outbox();
        for (Map.Entry<Long, String> message : old.outbox()) {
            if (message.getKey() > upTo) {
                break;
            }
            left = left.without(message.getKey());
        }
        return done(new State(old.lastId(), old.waiting(), old.running(), left, old.deadlines()));
    }

    private Answer done(State next) {
        setState(next);
        return new Done();
    }

    @Override
    public Answer query(Query query) {
        return query instanceof ReadReport
                ? report(state())
                : new Outbox(state().outbox().stream()
                        .limit(MESSAGES_AT_ONCE)
                        .map(message -> new Message(message.getKey(), message.getValue()))
                        .toList());
    }

    @Override
    public Optional<QueryCapture<Answer>> captureQuery(Query query) {
        State view = state(); // immutable, so another thread can read it
        return query instanceof ReadReport ? Optional.of(() -> report(view)) : Optional.empty();
    }

    /** Slow, because it visits every job. */
    private static Report report(State state) {
        Map<String, Integer> counts = new TreeMap<>();
        state.waiting().forEach(job -> counts.merge(job.getValue(), 1, Integer::sum));
        state.running().forEach(ticket -> counts.merge(ticket.getValue().job(), 1, Integer::sum));
        return new Report(counts);
    }
}
