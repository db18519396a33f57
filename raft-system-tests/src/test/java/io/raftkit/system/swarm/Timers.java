package io.raftkit.system.swarm;

/** Commands set a timer. It must fire without a further request, also under another leader. */
final class Timers extends Feature {
    Timers(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        during(20, () -> anyOf(swarm.world().groups()).ifPresent(this::setTimer));
    }

    private void setTimer(Group group) {
        group.leader()
                .ifPresent(leader ->
                        group.propose(leader.id(), application.first.encodePost(Ledger.SET_TIMER), done -> {}));
    }

    @Override
    void check() {
        for (Group group : swarm.world().groups()) {
            swarm.await(
                    group,
                    "Every Timer Fires",
                    "a timer is overdue",
                    () -> swarm.members(group).stream().allMatch(member -> member.books.dueAt() == 0));
        }
    }
}
