package io.raftkit.coordination.spring;

import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if the properties say which cluster to use. Without such properties, the starter does not fall back to an
 * in-memory node.
 */
final class OnClusterCondition extends SpringBootCondition {
    static final String REMEDY = "Below " + CoordinationProperties.PREFIX + ", set id and members, or stateful-set,"
            + " to run a node; servers to use other nodes; or in-memory=true for development and tests.";

    static boolean namesCluster(Environment environment) {
        Binder binder = Binder.get(environment);
        return Stream.of("id", "in-memory", "stateful-set.service", "stateful-set.voters", "servers", "servers[0]")
                .map(name -> binder.bind(SetupException.property(name), String.class))
                .anyMatch(value -> value.isBound() && !value.get().equalsIgnoreCase("false"));
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return namesCluster(context.getEnvironment())
                ? ConditionOutcome.match("the properties name a cluster")
                : ConditionOutcome.noMatch(REMEDY);
    }
}
