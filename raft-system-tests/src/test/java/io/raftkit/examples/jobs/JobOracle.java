package io.raftkit.examples.jobs;

import io.raftkit.examples.jobs.Jobs.Answer;
import io.raftkit.examples.jobs.Jobs.Command;
import io.raftkit.examples.jobs.Jobs.Done;
import io.raftkit.examples.jobs.Jobs.Expire;
import io.raftkit.examples.jobs.Jobs.Finish;
import io.raftkit.examples.jobs.Jobs.Message;
import io.raftkit.examples.jobs.Jobs.Take;
import io.raftkit.examples.jobs.Jobs.Ticket;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Follows the applied commands of a job queue, and is the outside system that gets its messages. */
final class JobOracle {
    private final long seed;

    /** The tickets that were neither finished nor expired. */
    final NavigableMap<Long, Ticket> open = new TreeMap<>();

    final List<Long> allTickets = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();
    private final List<String> received = new ArrayList<>();
    private final Map<Long, Answer> answers = new HashMap<>();
    private long highestId;
    private @Nullable AssertionError violation;

    JobOracle(long seed) {
        this.seed = seed;
    }

    StateMachine newReplica() {
        return Jobs.PROTOCOL.stateMachine(new JobQueue() {
            @Override
            public Answer apply(ApplyContext context, Command command) {
                Answer answer = super.apply(context, command);
                Answer first = answers.putIfAbsent(context.index(), answer);
                if (first == null) {
                    applied(context.timestamp(), command, answer);
                } else {
                    note(first.equals(answer), "Equal Replicas", command + " gives " + first + " and " + answer);
                }
                return answer;
            }
        });
    }

    private void applied(long now, Command command, Answer answer) {
        if (command instanceof Take take && answer instanceof Ticket ticket) {
            open.put(ticket.id(), new Ticket(ticket.id(), ticket.job(), now + take.timeoutMillis()));
            allTickets.add(ticket.id());
        } else if (command instanceof Finish finish && answer instanceof Done) {
            end(finish.ticket(), " is finished");
        } else if (command instanceof Expire expire && answer instanceof Done) {
            Ticket ticket = open.get(expire.ticket());
            note(ticket == null || ticket.deadline() <= now, "No Timer Early", ticket + " has expired at " + now);
            end(expire.ticket(), " is overdue");
        }
    }

    private void end(long id, String how) {
        Ticket ticket = open.remove(id);
        note(ticket != null, "No Timer Twice", "ticket " + id + how + ", but has ended before");
        if (ticket != null) {
            expected.add(ticket.job() + how);
        }
    }

    void receive(List<Message> messages) {
        for (Message message : messages) {
            if (message.id() > highestId) {
                highestId = message.id();
                received.add(message.text());
            }
        }
    }

    boolean hasAllMessages() {
        return received.equals(expected);
    }

    /** Does not throw, which would only stop a node. */
    void note(boolean holds, String property, String finding) {
        if (!holds && violation == null) {
            violation = new AssertionError("property: " + property + "\n" + finding
                    + "\nreplay: -Dtest=JobQueueSimulationTest -Draftkit.seeds=1 -Draftkit.from=" + seed);
        }
    }

    /** Throws the first violation so far. */
    void require(boolean holds, String property, String finding) {
        note(
                holds,
                property,
                finding + "; open: " + open.values() + "; " + received.size() + " of " + expected.size()
                        + " messages have arrived");
        if (violation != null) {
            throw violation;
        }
    }
}
