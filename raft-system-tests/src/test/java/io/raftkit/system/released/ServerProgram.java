package io.raftkit.system.released;

import io.raftkit.StateMachines;
import io.raftkit.coordination.Coordination;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.spi.StateMachine;
import java.util.Arrays;

/** A server with coordination and a {@link Register}. It uses only API that the last release has too. */
final class ServerProgram {
    /** Whether a server runs one node, or is a host of groups. */
    enum Kind {
        NODE,
        HOST
    }

    static final String REGISTER = "register";

    private ServerProgram() {}

    /** Takes the kind, and then the flags of the server. */
    public static void main(String[] arguments) throws InterruptedException {
        RaftServerBuilder server = Kind.valueOf(arguments[0]) == Kind.HOST
                ? RaftServer.builder().groups(group -> group.stateMachine(stateMachine()))
                : RaftServer.builder().stateMachine(stateMachine());
        server.run(Arrays.copyOfRange(arguments, 1, arguments.length));
    }

    private static StateMachine stateMachine() {
        return StateMachines.of("coordination", Coordination.stateMachine()).and(REGISTER, new Register());
    }
}
