package io.raftkit.examples.quickstart;

import io.raftkit.Consistency;
import io.raftkit.Session;
import io.raftkit.client.RaftClient;
import io.raftkit.error.UndecidedException;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/** Adds 42 to the counter from another process. Its arguments are the servers. */
public final class CounterClient {
    private CounterClient() {}

    /** Prints the sum before and after. */
    static void main(String[] servers) {
        try (RaftClient client = RaftClient.connect(servers)) {
            Bytes before = client.query(Bytes.EMPTY, Consistency.LINEARIZABLE).join();
            Session session = Session.open(client).join(); // keep it for the life of the client
            Bytes after = add(client, session, "42");
            IO.println("the sum was " + before.toUtf8() + " and is " + after.toUtf8());
        }
    }

    /** The number is added once, whichever servers fail meanwhile. */
    private static Bytes add(RaftClient client, Session session, String number) {
        try {
            return session.propose(Bytes.utf8(number), Duration.ofSeconds(5)).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof UndecidedException undecided) {
                Bytes handle = undecided.handle(); // store it, and you can ask after a restart of this process, too
                return Session.ask(client, handle, Duration.ofMinutes(1)).join();
            }
            throw e; // the type of its cause says whether the number may have been added
        }
    }
}
