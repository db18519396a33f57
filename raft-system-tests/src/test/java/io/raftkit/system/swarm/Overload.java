package io.raftkit.system.swarm;

import io.raftkit.error.OverloadedException;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.FaultKind;

/** Commands are slow, and clients send more requests than a node can serve. Each must still get an outcome. */
final class Overload extends Feature {
    private static final int WAVES = 10;
    private static final int REQUESTS_PER_WAVE = 20;

    private int open;

    Overload(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        during(
                2,
                () -> anyOf(swarm.world().groups())
                        .ifPresent(group -> swarm.inject(
                                FaultKind.REQUEST, "clients overload " + group.id(), () -> sendWaves(group, WAVES))));
    }

    private void sendWaves(Group group, int waves) {
        boolean lasts = waves > 0 && swarm.hasFaults();
        application.applyNanos = lasts ? swarm.timeout() / 20 : Application.USUAL_APPLY_NANOS;
        if (!lasts) {
            return;
        }
        for (int i = 0; i < REQUESTS_PER_WAVE; i++) {
            group.leader().ifPresent(leader -> {
                open++;
                if (random.nextInt(4) == 0) {
                    group.query(leader.id(), this::answered);
                } else {
                    group.propose(leader.id(), application.first.anyPost(random), this::answered);
                }
            });
        }
        swarm.later(swarm.timeout() / 4, () -> sendWaves(group, waves - 1));
    }

    private void answered(ClientRequest request) {
        open--;
        if (request.failure() instanceof OverloadedException) {
            swarm.coverage.add(FeatureKind.OVERLOAD);
        }
    }

    @Override
    void check() {
        swarm.await(
                swarm.world().groups().get(0),
                "Every Request Ends",
                "requests of an overload have no outcome",
                () -> open == 0);
    }
}
