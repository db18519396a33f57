package io.raftkit.coordination.spring;

import io.raftkit.coordination.Coordination;
import io.raftkit.typed.TypedClient;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Explains a start that has failed because of the properties, instead of a stack trace. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class SetupFailureAnalyzer implements FailureAnalyzer {
    private final Environment environment;

    SetupFailureAnalyzer(Environment environment) {
        this.environment = environment;
    }

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SetupException) {
                return new FailureAnalysis(
                        "RaftKit cannot start: " + cause.getMessage(),
                        "Correct this. The properties below " + CoordinationProperties.PREFIX
                                + " are described in docs/guides/SPRING.md of RaftKit.",
                        cause);
            }
            if (cause instanceof NoSuchBeanDefinitionException missing && isNotSetUp(missing.getBeanType())) {
                return new FailureAnalysis(
                        "A bean of RaftKit is required, but no property says which cluster to use. "
                                + mistakeOr(String.valueOf(cause.getMessage())),
                        OnClusterCondition.REMEDY,
                        cause);
            }
        }
        return null;
    }

    /**
     * Lists unknown properties, or returns {@code otherwise}. The beans of the application are created first, so a
     * misspelt property was not reported yet.
     */
    private String mistakeOr(String otherwise) {
        List<?> unknown = UnknownProperties.of(environment);
        return unknown.isEmpty() ? otherwise : "These properties are unknown: " + unknown;
    }

    private boolean isNotSetUp(@Nullable Class<?> bean) {
        if (bean == null || OnClusterCondition.namesCluster(environment)) {
            return false;
        }
        return bean == Coordination.class || bean == LeaderElection.class || bean == TypedClient.class;
    }
}
