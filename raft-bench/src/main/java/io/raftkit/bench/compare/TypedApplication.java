package io.raftkit.bench.compare;

import io.raftkit.RaftAccess;
import io.raftkit.spi.StateMachine;

/** A typed state machine for a {@link RaftKitServer}, with its client. */
interface TypedApplication {
    StateMachine stateMachine();

    /** Creates a requester that sends typed commands through {@code access}. Its first command opens a session. */
    Requester requester(RaftAccess access, Runnable onClose);
}
