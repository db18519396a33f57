package io.raftkit.examples;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.NodeStatus;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Repeats an operation only after a cause that the test has observed: a busy machine may make a cluster elect another
 * leader at any time. An operation that fails without such a cause fails its test at once.
 *
 * <p>For a single request to a node in this process, see {@link io.raftkit.fixtures.Leaders}.
 */
public final class Repeated {
    /** Few, because a faulty operation may itself cause an election each time. */
    private static final int MAX_ATTEMPTS = 3;

    private Repeated() {}

    /** A leader, its term, and its committed configuration. A request may fail if one of them changes meanwhile. */
    public record Leadership(String leader, long term, long configurationIndex) {}

    /** A failure that a change of the {@link Leadership} would explain. */
    public static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        public Refusal(String answer) {
            super(answer);
        }
    }

    /**
     * Runs an operation, and again if it throws a {@link Refusal} and the leadership has changed since it began.
     *
     * @param leadership waits until there is a leader
     */
    public static <T> T afterChangeOf(Supplier<Leadership> leadership, Function<Leadership, T> operation) {
        Leadership before = leadership.get();
        for (int attempt = 1; ; attempt++) {
            try {
                return operation.apply(before);
            } catch (Refusal refusal) {
                Leadership after = leadership.get();
                if (after.equals(before)) {
                    throw new AssertionError("failed without a change of " + before, refusal);
                }
                if (attempt == MAX_ATTEMPTS) {
                    throw new AssertionError("failed " + attempt + " times, at last with " + before, refusal);
                }
                System.out.println("repeating after a change from " + before + " to " + after + ": " + refusal);
                before = after;
            }
        }
    }

    /** Waits until all these nodes follow one of them, and have applied its configuration. */
    public static Leadership awaitLeadership(List<RaftNode> nodes) {
        return Eventually.returns("a leader that all nodes follow", () -> {
            List<NodeStatus> all = nodes.stream().map(RaftNode::status).toList();
            return all.stream()
                    .filter(NodeStatus::isLeader)
                    .map(Repeated::leadership)
                    .filter(led -> all.stream().allMatch(each -> follows(each, led)))
                    .findFirst();
        });
    }

    private static boolean follows(NodeStatus status, Leadership led) {
        return leadership(status).equals(led) && status.lastApplied() >= led.configurationIndex();
    }

    private static Leadership leadership(NodeStatus status) {
        return new Leadership(String.valueOf(status.leader()), status.term(), status.configurationIndex());
    }
}
