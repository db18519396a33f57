package io.raftkit.coordination.spring;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.state.UsedStateMachines;
import io.raftkit.server.RaftServer;
import io.raftkit.spi.CompleteCapture;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** Chooses the application's state machine for the starter's node. One object must never be in two nodes. */
final class ReplicatedBean {
    private static final Log LOG = Log.of(ReplicatedBean.class);

    private ReplicatedBean() {}

    /**
     * Returns the state machine to replicate, a {@link Vacancy}, or null. The beans of a parent context do not count.
     */
    static @Nullable StateMachine of(ApplicationContext context, CoordinationProperties given) {
        List<String> names = List.of(context.getBeanNamesForType(StateMachine.class));
        if (names.isEmpty() || !given.replicateBean()) {
            return null;
        }
        if (context.getBeanNamesForType(RaftNode.class).length > 0
                || context.getBeanNamesForType(RaftServer.class).length > 0) {
            LOG.info("the starter does not replicate {}: the application has a node of its own", names);
            return null;
        }
        StateMachine bean = context.getBeanProvider(StateMachine.class).getIfUnique();
        if (bean != null && !UsedStateMachines.isClaimed(bean)) {
            return bean;
        }
        String problem = "the starter does not replicate " + names + ": "
                + (bean == null ? "none of them is @Primary" : "another node uses the bean")
                + ". If that is intended, set "
                + SetupException.property("replicate-bean") + "=false";
        LOG.warn("{}", problem);
        return new Vacancy(problem);
    }

    /**
     * A placeholder that is used when the state machine beans seem to be meant for another node. If the cluster does
     * have commands or a state of the application, that guess was wrong, and the node stops instead of dropping them.
     */
    record Vacancy(String problem) implements StateMachine, CompleteCapture {
        @Override
        public OptionalInt check(Bytes command) {
            throw new IllegalArgumentException(problem);
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            throw refusal();
        }

        @Override
        public Bytes query(Bytes query) {
            throw refusal();
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) throws IOException {
            if (source.read() >= 0) {
                throw refusal();
            }
        }

        private IllegalStateException refusal() {
            return new IllegalStateException(
                    "the cluster has a state of the application, but " + problem + ", which drops that state");
        }
    }
}
