package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import io.raftkit.spi.Admission;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Nodes ask to join again after their removal, as those of a StatefulSet do. A removed member must come back. */
final class Rejoins extends Feature implements Admission {
    Rejoins(Swarm swarm) {
        super(swarm);
    }

    @Override
    public Optional<String> objection(Member applicant, Bytes proof) {
        return Optional.empty();
    }

    @Override
    public boolean asksToRejoin() {
        return true;
    }

    @Override
    void configure(RaftNodeBuilder builder) {
        builder.admission(this);
    }

    @Override
    void check() {
        Group group = swarm.standalone();
        RaftNode leader = group.leader().orElseThrow();
        anyOf(swarm.members(group))
                .filter(member -> !member.id().equals(leader.id()))
                .ifPresent(member -> {
                    swarm.world().note(member + " is removed, and must rejoin");
                    CompletableFuture<Long> removal =
                            leader.administration().changeMembers(members -> members.without(member.id()));
                    swarm.await(
                            group,
                            "Removed Members Rejoin",
                            member + " stays out",
                            () -> removal.isDone() && member.isMember());
                    if (!removal.isCompletedExceptionally()) {
                        swarm.coverage.add(FeatureKind.REJOINING);
                    }
                });
    }
}
