import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import io.raftkit.spi.StateMachine;

class Sum implements StateMachine {
    long sum;

    public Bytes apply(ApplyContext context, Bytes command) {
        try {
            sum += Long.parseLong(command.toUtf8());
            return query(Bytes.EMPTY);
        } catch (NumberFormatException _) {
            return Bytes.utf8("not a number"); // an exception would stop all nodes
        }
    }

    public Bytes query(Bytes query) { return Bytes.utf8(Long.toString(sum)); }

    public Capture capture() {
        long captured = sum;
        return target -> new DataOutputStream(target).writeLong(captured);
    }

    public void restore(InputStream source) throws IOException {
        sum = new DataInputStream(source).readLong();
    }
}

void main(String[] args) throws InterruptedException {
    RaftServer server = RaftServer.builder()
            .id(args[0])
            .members("n1=:7001", "n2=:7002", "n3=:7003")
            .directory(Path.of("data", args[0]))
            .applicationName("counter")
            .stateMachine(new Sum())
            .start();
    server.node().whenReady().join(); // the first election needs all three
    Session session = Session.open(server.node()).join();
    IO.println("the sum is " + session.propose(Bytes.utf8("42")).join().toUtf8());
    server.await(); // serves until Ctrl-C
}
