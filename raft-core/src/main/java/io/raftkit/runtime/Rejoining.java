package io.raftkit.runtime;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.Suffrage;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.spi.Admission;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Asks the members to add this node again, if its {@link Admission} wants that. The node keeps its log and incarnation,
 * as if an administrator had added it, so it has forgotten no vote. Another cluster ignores the request.
 */
@NodeScope
final class Rejoining {
    private final NodeSettings settings;
    private final Admission admission;
    private final Peers peers;
    private final Availability availability;
    private final Lifecycle lifecycle;
    private final EventLoop raft;

    @Inject
    Rejoining(
            NodeSettings settings,
            Admission admission,
            Peers peers,
            Availability availability,
            Lifecycle lifecycle,
            NodeLoops loops) {
        this.settings = settings;
        this.admission = admission;
        this.peers = peers;
        this.availability = availability;
        this.lifecycle = lifecycle;
        this.raft = loops.raft();
    }

    void start(Incarnation incarnation) {
        if (!settings.limits().isShared() && admission.asksToRejoin()) {
            Suffrage suffrage = Objects.requireNonNullElse(settings.joinAs(), Suffrage.LEARNER);
            checkLater(Member.joining(settings.endpoint(), suffrage).with(incarnation));
        }
    }

    private void checkLater(Member self) {
        raft.schedule(settings.config().electionTimeout().toNanos(), lifecycle.guard(() -> {
            if (availability.withoutLeader().compareTo(settings.config().electionTimeout()) >= 0
                    && mayBeRemoved(self)) {
                ask(self);
            }
            checkLater(self);
        }));
    }

    /** A node without a vote learns of its removal late, so it asks in doubt: a leader adds no member twice. */
    private boolean mayBeRemoved(Member self) {
        Configuration known = peers.configuration();
        if (known.members().isEmpty()) { // a new node that joins asks anyway
            return settings.joinAs() == null && !availability.awaitsFirstElection();
        }
        return availability.isRemoved()
                || known.member(self.id()).stream().allMatch(own -> !own.isVoter() && own.isOf(self.incarnation()));
    }

    private void ask(Member self) {
        Message request = new Message.Join(self, settings.levels(), admission.proof(self), "", false);
        Stream.concat(peers.members().stream(), settings.others().stream().map(Endpoint::id))
                .distinct()
                .forEach(member -> peers.send(member, request));
    }
}
