package io.raftkit.examples.quickstart;

import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import java.nio.file.Path;

/** The counter of the README. Start it three times, with the arguments n1, n2 and n3. */
public final class CounterMain {
    private CounterMain() {}

    /** Adds 42, prints the sum, and serves until the process is stopped. */
    public static void main(String[] args) throws InterruptedException {
        RaftServer server = RaftServer.builder()
                .id(args[0])
                .members("n1=:7001", "n2=:7002", "n3=:7003")
                .directory(Path.of("data", args[0]))
                .stateMachine(new Counter())
                .start();
        server.node().whenReady().join(); // the first election needs all three
        Session session = Session.open(server.node()).join();
        Bytes sum = session.propose(Bytes.utf8("42")).join();
        System.out.println("the sum is " + sum.toUtf8());
        server.await(); // serves until Ctrl-C
    }
}
