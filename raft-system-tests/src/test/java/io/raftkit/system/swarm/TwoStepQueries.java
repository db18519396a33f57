package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.spi.QueryCapture;
import java.util.LinkedHashSet;
import java.util.Set;

/** Queries compute their answers on other loops, some for a long time. Each capture is answered and closed once. */
final class TwoStepQueries extends Feature {
    private static final String CLOSED_ONCE = "Captures Are Closed Once";

    private final Set<SlowAnswer> open = new LinkedHashSet<>();

    TwoStepQueries(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        application.secondStep = (replica, answer) -> replica.node()
                .filter(any -> random.nextBoolean())
                .map(node -> {
                    SlowAnswer capture = new SlowAnswer(replica, node, answer);
                    open.add(capture);
                    return capture;
                });
    }

    @Override
    void check() {
        swarm.await(
                swarm.world().groups().get(0),
                CLOSED_ONCE,
                "a running node keeps a capture open",
                () -> open.stream()
                        .noneMatch(capture -> capture.replica
                                .node()
                                .filter(capture.node::equals)
                                .isPresent()));
    }

    private final class SlowAnswer implements QueryCapture<String> {
        private final Replica replica;
        private final RaftNode node;
        private final String answer;

        SlowAnswer(Replica replica, RaftNode node, String answer) {
            this.replica = replica;
            this.node = node;
            this.answer = answer;
        }

        @Override
        public String answer() {
            replica.group.expect(open.contains(this), CLOSED_ONCE, () -> replica + " uses a closed capture");
            swarm.coverage.add(FeatureKind.TWO_STEP_QUERIES);
            if (swarm.hasFaults()) {
                swarm.time()
                        .work(random.nextLong(random.nextInt(20) == 0 ? 8 * swarm.timeout() : swarm.timeout() / 10));
            }
            return answer;
        }

        @Override
        public void close() {
            replica.group.expect(open.remove(this), CLOSED_ONCE, () -> replica + " closes a capture twice");
        }
    }
}
