package io.raftkit.runtime.request;

import io.raftkit.consensus.CommandStamp;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Proposal;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.StateMachine;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the state machine check each command of this node's clients before it is proposed (ADR 0030). A refused command
 * never reaches the log. Runs on the thread of the caller.
 */
public final class CommandCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CommandCheck.class);

    private final NodeSettings settings;
    private final CommandLimit limit;
    private final StateMachine machine;

    public CommandCheck(NodeSettings settings, CommandLimit limit, StateMachine machine) {
        this.settings = settings;
        this.limit = limit;
        this.machine = machine;
    }

    /** Throws an exception if the command is longer than the user or the transport allows. */
    void checkLength(Bytes command) {
        limit.check(command);
    }

    /**
     * Checks a command without a session.
     *
     * @return its {@link Proposal#checkedBy}
     * @throws InvalidRequestException if it is refused
     */
    int ofCommand(Bytes command, StartedNode node) {
        return withRoomForStamp(command, check(command, node));
    }

    /** Checks the command in an encoded request of a session, like {@link #ofCommand}. */
    int ofRequest(Bytes request, StartedNode node) {
        if (request.length() < SessionRequest.HEADER_BYTES || request.at(0) != SessionRequest.APPLY) {
            return Proposal.UNCHECKED;
        }
        return withRoomForStamp(request, check(request.slice(SessionRequest.HEADER_BYTES), node));
    }

    private int check(Bytes command, StartedNode node) {
        OptionalInt needed = ask(command);
        if (needed.isEmpty()) {
            return Proposal.UNCHECKED;
        }
        if (needed.getAsInt() > 0) {
            requireInForce(needed.getAsInt(), node.status());
        }
        return settings.levels().application();
    }

    private OptionalInt ask(Bytes command) {
        try {
            return machine.check(command);
        } catch (RuntimeException | Error e) {
            // Also an Error: garbage can overflow the stack of a parser, or make it allocate a huge array.
            LOG.debug("{} refuses a command", settings, e);
            Object reason = e instanceof IllegalArgumentException && e.getMessage() != null ? e.getMessage() : e;
            throw new InvalidRequestException("the command cannot be read: " + reason);
        }
    }

    /**
     * The configuration need not be committed: a leader appends a version only after all members have declared it, so
     * they can read the command in any case.
     */
    private void requireInForce(int needed, NodeStatus status) {
        int inForce = status.configuration().levels().application();
        if (needed <= inForce) {
            return;
        }
        int own = settings.levels().application();
        if (needed <= own && status.leader() == null) {
            throw new NotLeaderException(
                    settings + " has no leader, and cannot tell whether application version " + needed + " is in force",
                    null);
        }
        throw new InvalidRequestException("the command needs application version " + needed + ", but the cluster is at "
                + inForce + " (" + settings + " declares " + own + "): send it once all members have declared"
                + " applicationVersion(" + needed + ")");
    }

    private int withRoomForStamp(Bytes payload, int checkedBy) {
        if (payload.length() > limit.maxPayloadBytes() - CommandStamp.BYTES
                && CommandStamp.isNeeded(payload, checkedBy)) {
            throw new InvalidRequestException("the command needs " + (payload.length() + (long) CommandStamp.BYTES)
                    + " bytes in the log, but the transport carries at most " + limit.maxPayloadBytes()
                    + ": raise its limit (maxFrameBytes in NettyOptions) on all servers");
        }
        return checkedBy;
    }
}
